@file:UseSerializers(AsBase64::class, AsRfc3339::class)

package tidemark.device

import kotlinx.serialization.SerialName
import kotlinx.serialization.Serializable
import kotlinx.serialization.UseSerializers
import okio.ByteString
import java.time.Instant

/** Something that the user has done, until the timeline has it. */
@Serializable
data class Operation(
    val kind: OperationKind,
    val timeline: String,
    val id: String = "",
    /** The SeqId that an edit or a recall is about. */
    val target: Long = 0,
    val type: String = "",
    val payload: ByteString = ByteString.EMPTY,
    val attributes: Map<String, String> = emptyMap(),
    val clientTime: Instant? = null,
    val expectedRevision: Long? = null,
    val timerSeconds: Long? = null,
    val state: OperationState = OperationState.UNKNOWN,
    val seqId: Long = 0,
    /** Why it waits for [Device.retry] or [Device.discard]. */
    val reason: String? = null,
    val detail: String? = null,
    val attempts: Int = 0,
    /** One of the attempts may have been applied. */
    val maybe: Boolean = false,
    val expiresAt: Instant? = null,
) {
    /** The payload as UTF-8. */
    val text: String get() = payload.utf8()
}

/** An operation for [Device.submit], which makes the id and the client time unless they are given. */
@Serializable
data class Draft(
    val kind: OperationKind,
    val timeline: String,
    val id: String = "",
    /** The SeqId that an edit or a recall is about. */
    val target: Long = 0,
    val type: String = "",
    val payload: ByteString = noPayload,
    val attributes: Map<String, String> = emptyMap(),
    val clientTime: Instant? = null,
    val expectedRevision: Long? = null,
    val timerSeconds: Long? = null,
    /** See [Content.merge]. */
    val merge: Boolean = false,
    /** See [Content.replace]. */
    val replace: Boolean = false,
)

/** What an operation does. */
@Serializable
enum class OperationKind {
    @SerialName("append")
    APPEND,

    @SerialName("edit")
    EDIT,

    @SerialName("recall")
    RECALL,

    @SerialName("leave")
    LEAVE,
}

/** How far an operation has come. */
@Serializable
enum class OperationState {
    @SerialName("queued")
    QUEUED,

    @SerialName("sending")
    SENDING,

    @SerialName("sent")
    SENT,

    @SerialName("rejected")
    REJECTED,

    @SerialName("unknown")
    UNKNOWN,
}
