package tidemark.device

import kotlinx.serialization.SerialName
import kotlinx.serialization.Serializable

/** A conversation, with the counts and settings of the user. */
@Serializable
data class Timeline(
    val id: String = "",
    val attributes: Map<String, String> = emptyMap(),
    /** The preview. */
    val newest: Message? = null,
    val newestBlocked: Boolean = false,
    val activityMillis: Long = 0,
    /** "reader", "writer" or "moderator" for a participant. */
    val role: String? = null,
    val direct: Boolean = false,
    val listed: Boolean = false,
    val left: Boolean = false,
    val hidden: Boolean = false,
    val timerSeconds: Long? = null,
    val collapsedThreads: Boolean = false,
    val read: Long = 0,
    val delivered: Long = 0,
    val unread: Long = 0,
    val unreadMentions: Long = 0,
    val nextMention: Long = 0,
    val unreadReplies: Long = 0,
    val unreadThreads: List<UnreadThread> = emptyList(),
    val muted: Boolean = false,
    val mutedUntilMillis: Long = 0,
    /** What still notifies during a mute. */
    val notificationLevel: NotificationLevel? = null,
    val pinned: Boolean = false,
    val markedUnread: Boolean = false,
    val dialogAttributes: Map<String, String> = emptyMap(),
    val priority: Priority = Priority.BACKGROUND,
    /** The SeqIds that are stored. */
    val intervals: List<Interval> = emptyList(),
    /** The first SeqId that the user may see. */
    val floor: Long = 0,
    /** The last SeqId that has arrived. More are coming while [announced] is higher. */
    val complete: Long = 0,
    val announced: Long = 0,
    /** The conversation has no fan-out. */
    val channel: Boolean = false,
    /** Most reactions come only as counts. */
    val quietReactions: Boolean = false,
    /** The allowed reactions, or none if all are. */
    val reactionKeys: List<String> = emptyList(),
    /** How many reactions one user may give to a message, or 0 without a limit. */
    val reactionsPerUser: Long = 0,
    /** The preview with the outbox applied, or null if that changes nothing. Only the list has it. */
    val pendingNewest: Message? = null,
    /** How many operations wait for a retry or a discard. Only the list has it. */
    val failed: Int = 0,
)

/** SeqIds, with both ends included. */
@Serializable
data class Interval(val first: Long = 0, val last: Long = 0)

/** A followed thread with unread replies. */
@Serializable
data class UnreadThread(
    val timeline: String = "",
    val root: Long = 0,
    val unread: Long = 0,
    val unreadMentions: Long = 0,
    val nextMention: Long = 0,
    val firstUnread: Long = 0,
    val last: Long = 0,
    val activityMillis: Long = 0,
)

/** Sums over all conversations. Those for the badge leave out the muted ones. */
@Serializable
data class Totals(
    val unread: Long = 0,
    val badge: Long = 0,
    val unreadDialogs: Long = 0,
    val badgeDialogs: Long = 0,
    val mentions: Long = 0,
    val mutedMentions: Long = 0,
)

/** How far a user has got and read a conversation. The marks are no receipt for the messages before [from]. */
@Serializable
data class Marks(val delivered: Long = 0, val read: Long = 0, val from: Long = 0)

/** A change of the user's settings in a conversation. What is null stays. */
@Serializable
data class DialogUpdate(
    val muted: Boolean? = null,
    /** This and [level] go with a mute. */
    val untilMillis: Long? = null,
    val level: NotificationLevel? = null,
    val pinned: Boolean? = null,
    val markedUnread: Boolean? = null,
    /** An empty value removes its key. */
    val attributes: Map<String, String>? = null,
)

/** Which messages notify. */
@Serializable
enum class NotificationLevel {
    @SerialName("everything")
    EVERYTHING,

    @SerialName("mentions")
    MENTIONS,

    @SerialName("named-mentions")
    NAMED_MENTIONS,

    @SerialName("nothing")
    NOTHING,
}

/** How a timeline is kept up to date. */
@Serializable
enum class Priority {
    @SerialName("background")
    BACKGROUND,

    @SerialName("followed")
    FOLLOWED,

    @SerialName("onScreen")
    ON_SCREEN,
}
