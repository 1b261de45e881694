package tidemark.device

import kotlinx.serialization.json.JsonElement
import kotlinx.serialization.json.jsonObject
import okhttp3.OkHttpClient
import okhttp3.Request
import okhttp3.RequestBody.Companion.toRequestBody
import java.io.File

/** A secure node, gateways, a search server and the backend of the example chat, as processes. */
class Chat(dir: File) : AutoCloseable {
    private val http = OkHttpClient()
    private val flags = "dev --nodes 1 --secure --chat --search --base-port 0 --data-dir".split(" ")
    private val process = ProcessBuilder(listOf(System.getenv("TEST_TIDEMARK_BINARY")) + flags + dir.path)
        .redirectError(ProcessBuilder.Redirect.INHERIT)
        .start()
    private val url = process.inputStream.bufferedReader().lineSequence()
        .firstNotNullOf { Regex("The chat is at (\\S+)").find(it) }.groupValues[1]

    val gateways: List<String> = call("gateways", null).decode()

    fun token(name: String): String {
        val session = call("sign-in", """{"user":"$name","device":"phone"}""").jsonObject.getValue("session")
        return call("token", "{}", session.decode()).decode()
    }

    fun group(vararg names: String): String {
        val body = """{"title":"Tides","members":${encode(names.toList())}}"""
        return call("conversations", body, token(names.first())).decode()
    }

    private fun call(path: String, body: String?, token: String = ""): JsonElement {
        val request = Request.Builder().url("$url/api/$path").header("Authorization", "Bearer $token")
        if (body != null) request.post(body.toRequestBody())
        return http.newCall(request.build()).execute().use {
            val text = it.body.string()
            check(it.isSuccessful) { "$path: $text" }
            json.parseToJsonElement(text)
        }
    }

    override fun close() {
        process.destroy()
        process.waitFor()
    }
}
