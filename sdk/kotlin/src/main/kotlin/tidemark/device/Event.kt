@file:UseSerializers(AsBase64::class)

package tidemark.device

import kotlinx.serialization.SerialName
import kotlinx.serialization.Serializable
import kotlinx.serialization.UseSerializers
import okio.ByteString

/** Something that has happened. docs/reference/device.md says which fields each kind has. */
@Serializable
data class Event(
    val kind: EventKind = EventKind.OTHER,
    val timeline: String = "",
    val old: Message? = null,
    val new: Message? = null,
    val from: Long = 0,
    val to: Long = 0,
    val operation: Operation? = null,
    val reason: String? = null,
    val frame: News? = null,
    val role: String? = null,
)

/** What an event is about. [OTHER] is a kind of a newer library. */
@Serializable
enum class EventKind {
    @SerialName("arrived")
    ARRIVED,

    @SerialName("loaded")
    LOADED,

    @SerialName("revised")
    REVISED,

    @SerialName("trimmed")
    TRIMMED,

    @SerialName("deleted")
    DELETED,

    @SerialName("diverged")
    DIVERGED,

    @SerialName("damaged")
    DAMAGED,

    @SerialName("history_changed")
    HISTORY_CHANGED,

    @SerialName("unread")
    UNREAD,

    @SerialName("outbox")
    OUTBOX,

    @SerialName("removed")
    REMOVED,

    @SerialName("refused")
    REFUSED,

    @SerialName("news")
    NEWS,

    @SerialName("joined")
    JOINED,

    @SerialName("changed")
    CHANGED,

    @SerialName("left")
    LEFT,

    @SerialName("skipped")
    SKIPPED,

    @SerialName("expired")
    EXPIRED,

    @SerialName("other")
    OTHER,
}

/** What is never stored. It has one of its fields. */
@Serializable
data class News(val signal: Signal? = null, val receipt: Receipt? = null, val presence: Presence? = null)

/** A message for those who are connected now. The sender is the user by default. */
@Serializable
data class Signal(
    val timelines: List<String> = emptyList(),
    val type: String = "",
    val payload: ByteString = ByteString.EMPTY,
    val sender: String = "",
)

/** The marks of a user or a device. */
@Serializable
data class Receipt(
    val timeline: String = "",
    val reader: String = "",
    val deliveredSeqId: Long = 0,
    val readSeqId: Long = 0,
    /** The marks are no receipt for the messages before this SeqId. */
    val fromSeqId: Long = 0,
)

/** How many devices of a user are online. */
@Serializable
data class Presence(val user: String = "", val devices: Int = 0)
