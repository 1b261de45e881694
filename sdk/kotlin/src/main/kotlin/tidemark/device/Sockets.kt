package tidemark.device

import okhttp3.OkHttpClient
import okhttp3.Request
import okhttp3.Response
import okhttp3.WebSocket
import okhttp3.WebSocketListener
import okio.ByteString
import java.util.concurrent.TimeUnit

private const val PROTOCOL_HEADER: String = "Sec-WebSocket-Protocol"

/** The WebSockets that the library asks for. Only the thread of the client calls it. */
internal class Sockets(http: OkHttpClient, private val client: Client) {
    // The device has deadlines that fit slow links, and more pings would keep the radio awake.
    private val http = http.newBuilder()
        .readTimeout(0, TimeUnit.SECONDS)
        .writeTimeout(0, TimeUnit.SECONDS)
        .pingInterval(0, TimeUnit.SECONDS)
        .build()
    private val sockets = HashMap<Long, WebSocket>()

    fun open(id: Long, url: String, protocols: List<String>) {
        try {
            val request = Request.Builder().url(url).header(PROTOCOL_HEADER, protocols.joinToString()).build()
            sockets[id] = http.newWebSocket(request, Listener(id))
        } catch (badUrl: IllegalArgumentException) {
            report(id, badUrl.toString())
        }
    }

    // OkHttp refuses a frame only when the socket ends. The listener tells that, after any goodbye.
    fun send(id: Long, data: ByteString) {
        sockets[id]?.send(data)
    }

    fun close(id: Long) {
        sockets.remove(id)?.cancel()
    }

    private fun report(id: Long, error: String) {
        client.notice("socketClosed", "socket" to id, "error" to error)
    }

    private inner class Listener(private val id: Long) : WebSocketListener() {
        override fun onOpen(webSocket: WebSocket, response: Response) {
            client.notice("socketOpened", "socket" to id, "protocol" to response.header(PROTOCOL_HEADER).orEmpty())
        }

        override fun onMessage(webSocket: WebSocket, bytes: ByteString) {
            client.notice("socketReceived", "socket" to id, "data" to bytes.base64())?.let { report(id, it.message) }
        }

        override fun onClosing(webSocket: WebSocket, code: Int, reason: String) {
            report(id, "the gateway has closed the socket: $code $reason")
        }

        override fun onFailure(webSocket: WebSocket, t: Throwable, response: Response?) {
            report(id, t.toString())
        }
    }
}
