package tidemark.device

import kotlinx.serialization.KSerializer
import kotlinx.serialization.descriptors.PrimitiveKind
import kotlinx.serialization.descriptors.PrimitiveSerialDescriptor
import kotlinx.serialization.descriptors.SerialDescriptor
import kotlinx.serialization.encoding.Decoder
import kotlinx.serialization.encoding.Encoder
import kotlinx.serialization.json.Json
import kotlinx.serialization.json.JsonElement
import kotlinx.serialization.json.JsonNull
import kotlinx.serialization.json.JsonObject
import kotlinx.serialization.json.JsonPrimitive
import kotlinx.serialization.json.decodeFromJsonElement
import kotlinx.serialization.json.encodeToJsonElement
import kotlinx.serialization.json.jsonObject
import okio.ByteString
import okio.ByteString.Companion.decodeBase64
import okio.ByteString.Companion.encodeUtf8
import java.time.Instant

/** A newer library may have more fields and values. */
internal val json: Json = Json {
    ignoreUnknownKeys = true
    coerceInputValues = true
}

/** Its value is null, a string, a number, a boolean or JSON. */
internal typealias Argument = Pair<String, Any?>

internal fun elementOf(value: Any?): JsonElement = when (value) {
    null -> JsonNull
    is String -> JsonPrimitive(value)
    is Number -> JsonPrimitive(value)
    is Boolean -> JsonPrimitive(value)
    else -> value as JsonElement
}

internal inline fun <reified T> encode(value: T): JsonElement = json.encodeToJsonElement(value)

internal inline fun <reified T> JsonElement.decode(): T = json.decodeFromJsonElement(this)

/** The payload that the app has not named. It equals any empty one, so only its identity tells it apart. */
internal val noPayload: ByteString = "".encodeUtf8()

internal fun Content.encoded(): JsonElement = encode(this).naming(payload)

internal fun Draft.encoded(): JsonElement = encode(this).naming(payload)

/** The encoder leaves an empty payload out, and an edit that merges would then keep the old one. */
private fun JsonElement.naming(payload: ByteString): JsonElement =
    if (payload === noPayload || payload.size > 0) this else JsonObject(jsonObject + ("payload" to JsonPrimitive("")))

internal object AsBase64 : KSerializer<ByteString> {
    override val descriptor: SerialDescriptor = PrimitiveSerialDescriptor("tidemark.Bytes", PrimitiveKind.STRING)

    override fun serialize(encoder: Encoder, value: ByteString): Unit = encoder.encodeString(value.base64())

    override fun deserialize(decoder: Decoder): ByteString = requireNotNull(decoder.decodeString().decodeBase64())
}

internal object AsRfc3339 : KSerializer<Instant> {
    override val descriptor: SerialDescriptor = PrimitiveSerialDescriptor("tidemark.Time", PrimitiveKind.STRING)

    override fun serialize(encoder: Encoder, value: Instant): Unit = encoder.encodeString(value.toString())

    override fun deserialize(decoder: Decoder): Instant = Instant.parse(decoder.decodeString())
}
