package tidemark.device

import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.NonCancellable
import kotlinx.coroutines.flow.Flow
import kotlinx.coroutines.flow.collect
import kotlinx.coroutines.flow.map
import kotlinx.coroutines.withContext
import kotlinx.serialization.json.JsonObject
import kotlinx.serialization.json.jsonObject
import okhttp3.OkHttpClient
import okio.ByteString
import java.time.Instant
import kotlin.time.Duration
import kotlin.time.Duration.Companion.seconds

private const val MAX_WAITING_EVENTS: Int = 16384

/**
 * A user's conversations on this device, kept in sync with a gateway. Any thread may use it, the main one too.
 *
 * A call that changes something returns when that is stored, and works offline. It may take effect although its
 * coroutine is cancelled. A flow emits the present state and then each change, of which a slow collector gets only the
 * newest. It completes with [close]. Calls and flows fail with [DeviceException].
 */
class Device private constructor(private val client: Client) {
    companion object {
        /**
         * Reads the store, and connects in the background. A device of this process with the same path is closed.
         *
         * @param http has the app's trust, pinning and proxy.
         * @param token returns the user's token, for each connection and before one expires.
         */
        suspend fun open(
            options: Options,
            http: OkHttpClient = OkHttpClient(),
            token: (suspend () -> String)? = null,
        ): Device {
            val all = JsonObject(encode(options).jsonObject + ("tokens" to encode(token != null)))
            withContext(Dispatchers.IO) { Native } // loads the library from the disk
            val client = Client(http, token)
            runCatching { client.command("open", "options" to all) }.onFailure { client.notice("close") }.getOrThrow()
            return Device(client)
        }
    }

    /** Disconnects, and closes the store. It may be called again. */
    suspend fun close(): Unit = client.close()

    /** Closes the device and wipes its store, with what the outbox has not sent. */
    suspend fun logout(): Unit = withContext(NonCancellable) {
        client.command("logout")
        client.close()
    }

    /** Waits until the device has all that the cluster has now, and the outbox is sent. */
    suspend fun sync(timeout: Duration = 30.seconds) {
        client.await("sync", "timeoutMillis" to timeout.inWholeMilliseconds.coerceIn(1, Int.MAX_VALUE.toLong()))
    }

    /** Gives up the socket and the lock of the file. Flows go on after [resume]. */
    suspend fun suspend() {
        client.command("suspend")
    }

    /** Reads the store anew, and connects again. */
    suspend fun resume() {
        client.command("resume")
    }

    /** Says whether there is a network. Call it with true also when the network has changed. */
    suspend fun setOnline(online: Boolean) {
        client.command("setOnline", "online" to online)
    }

    /** The state of the connection and the store. */
    fun status(): Flow<Status> = observe("status")

    /** The list of conversations: the pinned ones first, and then by their newest messages. */
    fun timelines(): Flow<List<Timeline>> = observe("timelines")

    /** Messages, which it fetches if necessary. [interleave] puts those of each sender in the order of writing. */
    fun window(timeline: String, view: View, interleave: Boolean = false): Flow<Window> =
        observe("window", "timeline" to timeline, "view" to encode(view), "interleave" to interleave)

    /** The unread counts of all conversations. */
    fun totals(): Flow<Totals> = observe("totals")

    /** The operations that no timeline has yet. */
    fun outbox(): Flow<List<Operation>> = observe("outbox")

    /** The followed threads with unread replies, the latest first. */
    fun threads(): Flow<List<UnreadThread>> = observe("threads")

    /** The blocked users. */
    fun blocks(): Flow<List<String>> = observe("blocks")

    /** How many devices of each user are online. A user is absent while that is unknown. */
    fun presence(users: List<String>): Flow<Map<String, Int>> = observe("presence", "users" to encode(users))

    /** The other users who are typing. */
    fun typing(timeline: String): Flow<List<String>> = observe("typing", "timeline" to timeline)

    /** The marks in a conversation, by user. */
    fun receipts(timeline: String): Flow<Map<String, Marks>> = observe("receipts", "timeline" to timeline)

    /** The events from now on, in order. It fails with OVERFLOW if the collector falls far behind. */
    fun events(): Flow<Event> = client.observe("events", capacity = MAX_WAITING_EVENTS).map { it.decode() }

    /** Keeps a conversation on screen, which is served first, until the coroutine is cancelled. */
    suspend fun show(timeline: String): Unit = client.observe("show", "timeline" to timeline).collect()

    /**
     * Has [handle] called with each entry of the timelines with a prefix, in order, until [close]. An entry comes again
     * if it throws, and some may after a crash. Prefixes must not overlap.
     */
    suspend fun consume(prefix: String, handle: suspend (Message) -> Unit): Unit = withContext(NonCancellable) {
        val isNew = client.consumers.putIfAbsent(prefix, handle) == null
        try {
            client.command("consume", "prefix" to prefix)
        } catch (refusal: DeviceException) {
            if (isNew) client.consumers.remove(prefix)
            throw refusal
        }
    }

    /** Sends a message, and returns its id. The calls down to [set] return that of their operation. */
    suspend fun send(timeline: String, content: Content): String =
        client.command("send", "timeline" to timeline, "content" to encode(content)).decode()

    /** Changes what the content names, in a message that the device has. An empty value removes its attribute. */
    suspend fun edit(timeline: String, seq: Long, content: Content): String =
        client.command("edit", "timeline" to timeline, "seq" to seq, "content" to content.encoded()).decode()

    /** Is [edit] for a message that is named by its id, and may still be in the outbox. */
    suspend fun amend(timeline: String, id: String, content: Content): String =
        client.command("amend", "timeline" to timeline, "id" to id, "content" to content.encoded()).decode()

    /** Takes the content of a message away for good. */
    suspend fun recall(timeline: String, seq: Long): String =
        client.command("recall", "timeline" to timeline, "seq" to seq).decode()

    /** Gives a reaction. */
    suspend fun react(timeline: String, seq: Long, key: String): String =
        client.command("react", "timeline" to timeline, "seq" to seq, "key" to key).decode()

    /** Takes a reaction back. */
    suspend fun unreact(timeline: String, seq: Long, key: String): String =
        client.command("unreact", "timeline" to timeline, "seq" to seq, "key" to key).decode()

    /** Removes the user from the participants. */
    suspend fun leave(timeline: String): String = client.command("leave", "timeline" to timeline).decode()

    /** Puts any operation into the outbox. */
    suspend fun submit(operation: Draft): String = client.command("submit", "operation" to operation.encoded()).decode()

    /** Changes a setting of the user. */
    suspend fun set(name: String, value: ByteString): String =
        client.command("set", "name" to name, "value" to value.base64()).decode()

    /** Returns the id of the timeline with the user's settings. */
    suspend fun settings(): String = client.command("settings").decode()

    /** Sends an operation again that has a reason. */
    suspend fun retry(timeline: String, id: String) {
        client.command("retry", "timeline" to timeline, "id" to id)
    }

    /** Takes an operation out of the outbox, if it is still there. A message that still arrives is recalled. */
    suspend fun discard(timeline: String, id: String) {
        client.command("discard", "timeline" to timeline, "id" to id)
    }

    /** Raises the user's read mark. */
    suspend fun markRead(timeline: String, seq: Long) {
        client.command("markRead", "timeline" to timeline, "seq" to seq)
    }

    /** Is [markRead], but leaves the replies in collapsed threads unread. */
    suspend fun markMainRead(timeline: String, seq: Long) {
        client.command("markMainRead", "timeline" to timeline, "seq" to seq)
    }

    /** Raises the read mark of a tag, such as that of a thread. */
    suspend fun markTagRead(timeline: String, tag: String, seq: Long) {
        client.command("markTagRead", "timeline" to timeline, "tag" to tag, "seq" to seq)
    }

    /** Moves the read mark back, so that a message is unread again. */
    suspend fun markUnread(timeline: String, seq: Long) {
        client.command("markUnread", "timeline" to timeline, "seq" to seq)
    }

    /** Has the later replies of a collapsed thread count and notify. */
    suspend fun followThread(timeline: String, root: Long) {
        client.command("followThread", "timeline" to timeline, "root" to root)
    }

    /** Takes a collapsed thread out of counts and notifications. */
    suspend fun leaveThread(timeline: String, root: Long) {
        client.command("leaveThread", "timeline" to timeline, "root" to root)
    }

    /** Deletes the messages so far for this user, on all devices. */
    suspend fun clear(timeline: String) {
        client.command("clear", "timeline" to timeline)
    }

    /** Deletes a conversation for this user, until its next message. */
    suspend fun hide(timeline: String) {
        client.command("hide", "timeline" to timeline)
    }

    /** Takes a conversation out of the badge and of notifications, or ends that. */
    suspend fun mute(timeline: String, muted: Boolean) {
        client.command("mute", "timeline" to timeline, "muted" to muted)
    }

    /** Mutes a conversation until a time. */
    suspend fun muteUntil(timeline: String, until: Instant) {
        client.command("muteUntil", "timeline" to timeline, "untilMillis" to until.toEpochMilli())
    }

    /** Says which messages of a conversation notify. */
    suspend fun setNotificationLevel(timeline: String, level: NotificationLevel, until: Instant? = null) {
        val end = until?.toEpochMilli()?.coerceAtLeast(1)
        client.command("setNotificationLevel", "timeline" to timeline, "level" to encode(level), "untilMillis" to end)
    }

    /** Changes several settings of a conversation at once. */
    suspend fun updateDialog(timeline: String, update: DialogUpdate) {
        client.command("updateDialog", "timeline" to timeline, *encode(update).jsonObject.toList().toTypedArray())
    }

    /** Puts a conversation before the others, or ends that. */
    suspend fun pin(timeline: String, pinned: Boolean) {
        client.command("pin", "timeline" to timeline, "pinned" to pinned)
    }

    /** Sets or ends a reminder, which moves no read mark. */
    suspend fun setMarkedUnread(timeline: String, markedUnread: Boolean) {
        client.command("setMarkedUnread", "timeline" to timeline, "markedUnread" to markedUnread)
    }

    /** Sets some of [Timeline.dialogAttributes]. An empty value removes its key. */
    suspend fun setDialogAttributes(timeline: String, attributes: Map<String, String>) {
        client.command("setDialogAttributes", "timeline" to timeline, "attributes" to encode(attributes))
    }

    /** Blocks a user on all devices. */
    suspend fun block(user: String) {
        client.command("block", "user" to user)
    }

    /** Ends a block. */
    suspend fun unblock(user: String) {
        client.command("unblock", "user" to user)
    }

    /** Says how a timeline is kept up to date. */
    suspend fun follow(timeline: String, priority: Priority) {
        client.command("follow", "timeline" to timeline, "priority" to encode(priority))
    }

    /** Has older messages fetched. A window does that by itself. */
    suspend fun load(timeline: String, seqIds: LongRange) {
        client.command("load", "timeline" to timeline, "first" to seqIds.first, "last" to seqIds.last)
    }

    /** Drops all that this device has of a timeline. */
    suspend fun forget(timeline: String) {
        client.command("forget", "timeline" to timeline)
    }

    /** Frees the space of a timeline's messages on this device. Windows fetch them again. */
    suspend fun evict(timeline: String) {
        client.command("evict", "timeline" to timeline)
    }

    /** Returns what takes space in the store. */
    suspend fun usage(): Usage = client.command("usage").decode()

    /** Returns counts for diagnosis. */
    suspend fun stats(): Stats = client.command("stats").decode()

    /** Says whether the user is typing. Call it with each key: it throttles itself. */
    suspend fun setTyping(timeline: String, typing: Boolean) {
        client.command("setTyping", "timeline" to timeline, "typing" to typing)
    }

    /** Replaces the users whose presence, and the timelines whose receipts, come as [events]. */
    suspend fun watch(presence: List<String>, receipts: List<String>) {
        client.command("watch", "presence" to encode(presence), "receipts" to encode(receipts))
    }

    /** Sends a signal, which may be lost. It needs a connection. */
    suspend fun signal(signal: Signal) {
        client.command("signal", "request" to encode(signal))
    }

    /** Searches what the user may read. It needs a connection to a gateway that has a search server. */
    suspend fun search(request: SearchRequest): SearchResponse =
        client.await("search", "request" to encode(request)).decode()

    /** Sends any request of docs/reference/gateway.md, and returns the answer. Both are in protobuf's JSON. */
    suspend fun call(request: JsonObject): JsonObject = client.await("call", "request" to request).jsonObject

    // A long list would hold up the main thread.
    private inline fun <reified T> observe(call: String, vararg args: Argument): Flow<T> =
        client.observe(call, *args).map { withContext(Dispatchers.Default) { it.decode<T>() } }
}
