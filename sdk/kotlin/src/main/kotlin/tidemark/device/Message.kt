@file:UseSerializers(AsBase64::class, AsRfc3339::class)

package tidemark.device

import kotlinx.serialization.Serializable
import kotlinx.serialization.UseSerializers
import okio.ByteString
import okio.ByteString.Companion.encodeUtf8
import java.time.Instant

/** An entry of a timeline. */
@Serializable
data class Message(
    val timeline: String = "",
    val seqId: Long = 0,
    val messageId: String = "",
    val sender: String = "",
    val type: String = "",
    val payload: ByteString = ByteString.EMPTY,
    val attributes: Map<String, String> = emptyMap(),
    val clientTime: Instant? = null,
    val serverTime: Instant? = null,
    val expiresAt: Instant? = null,
    val silent: Boolean = false,
    val threadSeqId: Long = 0,
    val source: Source? = null,
    val revision: Revision? = null,
    val revises: Revises? = null,
) {
    /** The payload as UTF-8. */
    val text: String get() = payload.utf8()

    /** The [sender] without the name of its device. */
    val user: String get() = sender.substringBefore('#')

    val tags: List<String> get() = attributes["tidemark.tags"].orEmpty().split("\n").filter { it.isNotEmpty() }
}

/** The original of a copy in an inbox. */
@Serializable
data class Source(val timeline: String = "", val seqId: Long = 0, val gone: Boolean = false)

/** The last change of a message: an edit, a recall, or the end of its timer. */
@Serializable
data class Revision(
    val revision: Long = 0,
    val time: Instant? = null,
    val seqId: Long = 0,
    val redacted: Boolean = false,
    val expired: Boolean = false,
)

/** The message that an entry changes. Windows have no such entries. */
@Serializable
data class Revises(
    val seqId: Long = 0,
    val revision: Long = 0,
    val redacted: Boolean = false,
    val expired: Boolean = false,
)

/** What a new or edited message says. */
@Serializable
data class Content(
    val type: String = "",
    val payload: ByteString = noPayload,
    val attributes: Map<String, String> = emptyMap(),
    /** The message is unread to nobody, and is no preview. */
    val silent: Boolean = false,
    /** See [Tags]. An edit with null keeps those of its message. */
    val tags: List<String>? = null,
    /** Takes the place of the conversation's timer. With 0 the message lasts. */
    val timerSeconds: Long? = null,
    /** An edit keeps what it does not name, as it does by default. It excludes [replace]. */
    val merge: Boolean = false,
    /** An edit replaces the type, the payload and the attributes. The device then need not have the message. */
    val replace: Boolean = false,
) {
    constructor(text: String, tags: List<String>? = null) : this("text", text.encodeUtf8(), tags = tags)
}

/** The tags that mean something to the cluster. */
object Tags {
    const val MENTION_ALL: String = "@all"

    fun mention(user: String): String = "@$user"

    fun thread(root: Long): String = "thread/$root"
}
