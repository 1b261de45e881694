package tidemark.device

import kotlinx.coroutines.CompletableDeferred
import kotlinx.coroutines.CoroutineScope
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.SupervisorJob
import kotlinx.coroutines.cancel
import kotlinx.coroutines.channels.Channel
import kotlinx.coroutines.flow.Flow
import kotlinx.coroutines.flow.catch
import kotlinx.coroutines.flow.flow
import kotlinx.coroutines.flow.single
import kotlinx.coroutines.launch
import kotlinx.coroutines.sync.Semaphore
import kotlinx.coroutines.sync.withPermit
import kotlinx.serialization.Serializable
import kotlinx.serialization.json.JsonElement
import kotlinx.serialization.json.JsonNull
import kotlinx.serialization.json.JsonObject
import kotlinx.serialization.json.buildJsonObject
import kotlinx.serialization.json.put
import okhttp3.OkHttpClient
import okio.ByteString
import java.util.concurrent.ConcurrentHashMap
import java.util.concurrent.atomic.AtomicLong
import kotlin.concurrent.thread

/** So many of the largest messages fit into the library's queue. */
private const val MAX_COMMANDS: Int = 32

@Serializable
private class Received(
    val type: String,
    val id: Long = 0,
    val question: Long = 0,
    val socket: Long = 0,
    val value: JsonElement = JsonNull,
    val error: Failure? = null,
    val prefix: String = "",
    val url: String = "",
    val protocols: List<String> = emptyList(),
    @Serializable(AsBase64::class) val data: ByteString = ByteString.EMPTY,
)

/** A handle of the library, with the thread that receives its messages. */
internal class Client(http: OkHttpClient, private val token: (suspend () -> String)?) {
    val consumers: ConcurrentHashMap<String, suspend (Message) -> Unit> = ConcurrentHashMap()

    private val handle = Native.create()
    private val sockets = Sockets(http, this)
    private val lastId = AtomicLong()
    private val pending = ConcurrentHashMap<Long, Channel<JsonElement>>()
    private val commands = Semaphore(MAX_COMMANDS)
    private val answers = CoroutineScope(SupervisorJob() + Dispatchers.IO)
    private val closed = CompletableDeferred<Unit>()

    init {
        thread(name = "tidemark-$handle", isDaemon = true) {
            while (!closed.isCompleted) {
                Native.receive(handle, -1)?.let { take(json.decodeFromString(it.decodeToString())) }
            }
        }
    }

    /** Makes a call that needs only the store. In a burst it waits for its turn, where the library would refuse it. */
    suspend fun command(call: String, vararg args: Argument): JsonElement = commands.withPermit { await(call, *args) }

    /** Makes a call that may take long, and therefore takes no turn from the commands. */
    suspend fun await(call: String, vararg args: Argument): JsonElement = request(call, args, 1).single()

    fun observe(call: String, vararg args: Argument, capacity: Int = Channel.CONFLATED): Flow<JsonElement> =
        request(call, args, capacity).catch { if (it !is DeviceException || it.reason != "CLOSED") throw it }

    /** Sends what has no result, and returns the refusal if there is one. */
    fun notice(call: String, vararg args: Argument): Failure? = send(null, call, args)

    suspend fun close() {
        notice("close")
        closed.await()
    }

    private fun request(call: String, args: Array<out Argument>, capacity: Int): Flow<JsonElement> = flow {
        val id = lastId.incrementAndGet()
        val values = Channel<JsonElement>(capacity)
        pending[id] = values
        try {
            send(id, call, args)?.let { throw DeviceException(it) }
            for (value in values) emit(value)
        } finally {
            if (pending.remove(id) != null) notice("cancel", "of" to id)
        }
    }

    private fun send(id: Long?, call: String, args: Array<out Argument>): Failure? {
        val request = buildJsonObject {
            if (id != null) put("id", id)
            put("call", call)
            put("args", JsonObject(args.associate { (name, value) -> name to elementOf(value) }))
        }
        val refusal = Native.send(handle, request.toString().encodeToByteArray()) ?: return null
        return json.decodeFromString<Failure>(refusal.decodeToString())
    }

    private fun take(message: Received) {
        when (message.type) {
            "update" -> update(message)

            "result" -> pending.remove(message.id)?.apply { trySend(message.value) }?.close()

            "error" -> pending.remove(message.id)?.close(message.error?.let(::DeviceException))

            "socketOpen" -> sockets.open(message.socket, message.url, message.protocols)

            "socketSend" -> sockets.send(message.socket, message.data)

            "socketClose" -> sockets.close(message.socket)

            "token" -> answer(message.question) { token?.invoke() }

            "entry" -> answer(message.question) {
                consumers.getValue(message.prefix)(message.value.decode())
                null
            }

            "closed" -> {
                answers.cancel()
                closed.complete(Unit)
            }
        }
    }

    private fun update(message: Received) {
        val values = pending[message.id] ?: return
        if (values.trySend(message.value).isFailure) {
            values.close(DeviceException(Failure("OVERFLOW", "events came faster than they were collected")))
        }
    }

    /** Whatever the app's code throws, the library needs an answer. It asks again later. */
    private fun answer(question: Long, work: suspend () -> String?) {
        answers.launch {
            val outcome = runCatching { work() }
            val error = outcome.exceptionOrNull()?.toString()
            notice("answer", "question" to question, "token" to outcome.getOrNull(), "error" to error)
        }
    }
}
