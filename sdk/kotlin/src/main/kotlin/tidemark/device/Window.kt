package tidemark.device

import kotlinx.serialization.Serializable

/** Which messages a window has. To grow a window, collect one with larger numbers. */
@Serializable
data class View(
    /** How many messages, up to [last], [around] or else the newest one. */
    val count: Int,
    val last: Long = 0,
    /** The SeqId at which the window opens, with [after] messages after it. */
    val around: Long = 0,
    val after: Int = 0,
    /** Selects the messages with it, such as those of [Tags.thread]. */
    val tag: String = "",
    val withoutReplies: Boolean = false,
    /** Shows the messages as they will be after the pending edits and recalls. */
    val optimistic: Boolean = false,
)

/** A part of a timeline in which no message of its view is missing. */
@Serializable
data class Window(
    val timeline: Timeline = Timeline(),
    val messages: List<Message> = emptyList(),
    /** None of them is in [messages] too. */
    val pending: List<Operation> = emptyList(),
    val loading: Boolean = false,
    /** This and [newer] say that there are messages beyond the window. */
    val older: Boolean = false,
    val newer: Boolean = false,
    /** By SeqId. */
    val summaries: Map<Long, Summary> = emptyMap(),
    val tagged: TagCount = TagCount(),
    /** [summaries] and [tagged] may be outdated. */
    val counting: Boolean = false,
    /** The SeqIds of the messages whose senders are blocked. */
    val blocked: List<Long> = emptyList(),
    /**
     * The text so far of the messages that are being streamed, by SeqId. Show it in place of the payload, marked as not
     * stored. A text ends 8 seconds after its last signal, and with the connection.
     */
    val streamed: Map<Long, String> = emptyMap(),
    /** Only in a large conversation: how many users have read each of the newest messages, by SeqId. */
    val readBy: Map<Long, Long> = emptyMap(),
)

/** The reactions and replies of a message. */
@Serializable
data class Summary(
    val seqId: Long = 0,
    val reactions: List<ReactionCount> = emptyList(),
    val replies: TagCount = TagCount(),
    val following: Boolean = false,
)

/** How many have given a reaction, and whether the user has. */
@Serializable
data class ReactionCount(val key: String = "", val count: Long = 0, val own: Boolean = false)

/** Counts the messages with a tag. */
@Serializable
data class TagCount(
    val tag: String = "",
    val count: Long = 0,
    val last: Long = 0,
    val read: Long = 0,
    val firstUnread: Long = 0,
    val unread: Long = 0,
)
