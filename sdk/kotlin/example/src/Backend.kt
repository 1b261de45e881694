import kotlinx.serialization.json.Json
import kotlinx.serialization.json.buildJsonObject
import kotlinx.serialization.json.put
import okhttp3.OkHttpClient
import okhttp3.Request
import okhttp3.RequestBody.Companion.toRequestBody

/** Signs in at the backend of the example chat. An app has its own. */
class Backend(private val url: String, name: String, device: String) {
    private val http = OkHttpClient()
    private val who = buildJsonObject {
        put("user", name)
        put("device", device)
    }
    private val account: Map<String, String> = Json.decodeFromString(call("sign-in", who.toString()))

    val user: String = account.getValue("principal")
    val gateways: List<String> = Json.decodeFromString(call("gateways"))

    fun token(): String = Json.decodeFromString(call("token", "{}", account.getValue("session")))

    private fun call(path: String, body: String? = null, session: String = ""): String {
        val request = Request.Builder().url("$url/api/$path").header("Authorization", "Bearer $session")
        if (body != null) request.post(body.toRequestBody())
        return http.newCall(request.build()).execute().use { response ->
            response.body.string().also { check(response.isSuccessful) { "$path: $it" } }
        }
    }
}
