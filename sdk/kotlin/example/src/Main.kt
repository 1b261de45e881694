// A terminal for the chat of `tidemark dev --secure --chat`. It sends each line, apart from the commands in obey.

import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.flow.distinctUntilChanged
import kotlinx.coroutines.flow.first
import kotlinx.coroutines.flow.map
import kotlinx.coroutines.flow.mapNotNull
import kotlinx.coroutines.launch
import kotlinx.coroutines.runBlocking
import kotlinx.coroutines.withContext
import tidemark.device.Content
import tidemark.device.Device
import tidemark.device.DeviceException
import tidemark.device.Options
import tidemark.device.View
import tidemark.device.Window
import kotlin.system.exitProcess

fun main(args: Array<String>): Unit = runBlocking {
    require(args.size == 4) { "the arguments are the chat's URL, a name, the title of a group, and a file" }
    val (url, name, title, path) = args
    val backend = Backend(url, name, "terminal")

    val device = Device.open(Options(path, backend.user, "terminal", backend.gateways)) { backend.token() }
    val room = device.timelines().mapNotNull { list -> list.find { it.attributes["title"] == title } }.first().id
    launch { device.show(room) }
    launch { device.window(room, View(count = 100)).map(::render).distinctUntilChanged().collect(::println) }

    while (true) {
        val line = withContext(Dispatchers.IO) { readlnOrNull() } ?: break
        try {
            obey(device, room, line)
            println("done: $line")
        } catch (refusal: DeviceException) {
            println("failed: ${refusal.message}")
        }
    }
    device.close()
    exitProcess(0) // the threads of OkHttp would linger for a minute
}

private suspend fun obey(device: Device, room: String, line: String) {
    when (line) {
        "/suspend" -> device.suspend()
        "/resume" -> device.resume()
        "/sync" -> device.sync()
        "/offline" -> device.setOnline(false)
        "/online" -> device.setOnline(true)
        else -> device.send(room, Content(line))
    }
}

private fun render(window: Window): String {
    val texts = window.messages.filter { it.type == "text" }.map { it.text } + window.pending.map { it.text + "…" }
    return texts.joinToString(" | ", prefix = "chat: ")
}
