package tidemark.device

import kotlinx.coroutines.CoroutineScope
import kotlinx.coroutines.CoroutineStart.UNDISPATCHED
import kotlinx.coroutines.async
import kotlinx.coroutines.awaitAll
import kotlinx.coroutines.cancelChildren
import kotlinx.coroutines.channels.Channel
import kotlinx.coroutines.delay
import kotlinx.coroutines.flow.Flow
import kotlinx.coroutines.flow.collect
import kotlinx.coroutines.flow.first
import kotlinx.coroutines.flow.onEach
import kotlinx.coroutines.launch
import kotlinx.coroutines.runBlocking
import kotlinx.coroutines.withTimeout
import kotlinx.coroutines.withTimeoutOrNull
import kotlinx.serialization.json.jsonObject
import okio.ByteString.Companion.encodeUtf8
import okio.ByteString.Companion.toByteString
import org.junit.jupiter.api.AfterAll
import org.junit.jupiter.api.TestInstance
import java.nio.file.Files
import java.time.Instant
import java.util.concurrent.atomic.AtomicBoolean
import kotlin.random.Random
import kotlin.test.Test
import kotlin.test.assertContains
import kotlin.test.assertEquals
import kotlin.test.assertFailsWith
import kotlin.test.assertNotNull
import kotlin.test.assertTrue
import kotlin.test.fail
import kotlin.time.Duration.Companion.minutes
import kotlin.time.Duration.Companion.seconds

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DeviceTest {
    private val dir = Files.createTempDirectory("tidemark-kotlin").toFile()
    private val chat = Chat(dir.resolve("cluster"))
    private val opened = mutableListOf<Device>()

    @AfterAll
    fun stop() {
        chat.close()
        dir.deleteRecursively()
    }

    private fun options(name: String): Options = Options("$dir/$name.db", "user:$name", "phone", chat.gateways)

    private suspend fun open(name: String, offline: Boolean = false): Device =
        Device.open(options(name).copy(offline = offline)) { chat.token(name) }.also(opened::add)

    private fun scenario(body: suspend CoroutineScope.() -> Unit): Unit = runBlocking {
        try {
            withTimeout(2.minutes) {
                body()
                coroutineContext.cancelChildren()
            }
        } finally {
            opened.forEach { it.close() }
        }
    }

    private suspend fun <T> Flow<T>.until(met: (T) -> Boolean): T {
        var last: T? = null
        return withTimeoutOrNull(40.seconds) { onEach { last = it }.first(met) } ?: fail("it stays at $last")
    }

    private suspend fun Device.message(room: String, id: String): Message =
        window(room, View(50)).until { w -> w.messages.any { it.messageId == id } }
            .messages.single { it.messageId == id }

    private suspend fun Device.row(room: String): Timeline = timelines().first().single { it.id == room }

    private suspend fun assertRefused(reason: String, call: suspend () -> Unit) {
        assertEquals(reason, assertFailsWith<DeviceException> { call() }.reason)
    }

    @Test
    fun `any text and the largest payload arrive unchanged, by version 2`(): Unit = scenario {
        val room = chat.group("ann", "bob")
        val ann = open("ann")
        val content = Content("file", Random(1).nextBytes(256 shl 10).toByteString(), mapOf("name" to "🌊 é \u0000 潮"))
        val message = open("bob").message(room, ann.send(room, content))
        assertEquals(content, Content(message.type, message.payload, message.attributes))
        assertEquals("user:ann#phone", message.sender)
        assertEquals("user:ann", message.user)
        assertNotNull(message.serverTime)
        assertTrue(ann.status().until { it.caughtUp && it.listLoaded }.receiptsOnScreen)
    }

    @Test
    fun `edits, reactions, threads and recalls reach the other user`(): Unit = scenario {
        val room = chat.group("cat", "dan")
        val cat = open("cat")
        val dan = open("dan")
        val root = cat.message(room, cat.send(room, Content("helo"))).seqId
        launch { dan.show(room) } // only a conversation on the screen gets the counts of quiet reactions at once
        val quote = dan.window(room, View(1, around = root))
        cat.edit(room, root, Content("hello"))
        quote.until { it.messages.singleOrNull()?.text == "hello" }
        cat.react(room, root, "👍")
        quote.until { it.summaries[root]?.reactions == listOf(ReactionCount("👍", 1)) }
        cat.unreact(room, root, "👍")
        quote.until { it.summaries[root]?.reactions.isNullOrEmpty() }
        dan.followThread(room, root)
        dan.sync()
        val tag = Tags.thread(root)
        val reply = dan.message(room, cat.send(room, Content("a reply", listOf(tag))))
        assertEquals(listOf(tag), reply.tags)
        dan.markMainRead(room, reply.seqId)
        dan.threads().until { it.singleOrNull()?.root == root }
        dan.markTagRead(room, tag, reply.seqId)
        dan.threads().until { it.isEmpty() }
        dan.leaveThread(room, root)
        cat.recall(room, root)
        quote.until { it.newer && it.messages.singleOrNull()?.revision?.redacted == true }
        dan.leave(room)
        dan.timelines().until { list -> list.any { it.id == room && it.left } }
    }

    @Test
    fun `settings show in the list`(): Unit = scenario {
        val room = chat.group("eve")
        val eve = open("eve")
        val seq = eve.message(room, eve.send(room, Content("a note"))).seqId
        eve.sync()
        eve.setOnline(false)
        val tomorrow = Instant.now().plusSeconds(86400)
        eve.muteUntil(room, tomorrow)
        assertEquals(tomorrow.toEpochMilli(), eve.row(room).mutedUntilMillis)
        eve.setNotificationLevel(room, NotificationLevel.NAMED_MENTIONS)
        assertEquals(NotificationLevel.NAMED_MENTIONS, eve.row(room).notificationLevel)
        eve.mute(room, false)
        eve.pin(room, true)
        eve.setMarkedUnread(room, true)
        eve.setDialogAttributes(room, mapOf("a" to "1"))
        eve.updateDialog(room, DialogUpdate(attributes = mapOf("b" to "2")))
        eve.follow(room, Priority.ON_SCREEN)
        with(eve.row(room)) {
            assertTrue(!muted && pinned && markedUnread && priority == Priority.ON_SCREEN, toString())
            assertEquals(mapOf("a" to "1", "b" to "2"), dialogAttributes)
        }
        eve.block("user:ann")
        eve.block("user:bob")
        eve.unblock("user:ann")
        assertEquals(listOf("user:bob"), eve.blocks().first())
        val setting = eve.set("theme", "dark".encodeUtf8())
        assertEquals(eve.settings(), eve.outbox().first().single { it.id == setting }.timeline)
        val before = eve.usage().timelines.getValue(room)
        eve.follow(room, Priority.BACKGROUND)
        eve.evict(room)
        assertTrue(eve.usage().timelines.getOrDefault(room, 0) < before)
        eve.clear(room)
        assertEquals(seq + 1, eve.row(room).floor)
        eve.hide(room)
        assertTrue(eve.timelines().first().none { it.id == room })
    }

    @Test
    fun `presence, typing, signals, receipts and search go through the gateway`(): Unit = scenario {
        val room = chat.group("fay", "gus")
        val fay = open("fay")
        val gus = open("gus")
        launch { gus.show(room) }
        val seq = gus.message(room, fay.send(room, Content("the spring tide"))).seqId
        gus.totals().until { it.unread > 0 }
        gus.markRead(room, seq)
        fay.receipts(room).until { it["user:gus"]?.read == seq }
        gus.markUnread(room, seq)
        assertEquals(seq - 1, gus.row(room).read)
        gus.presence(listOf("user:fay")).until { it["user:fay"] == 1 }
        val signals = launch {
            while (true) { // any one may be lost
                fay.setTyping(room, true)
                fay.signal(Signal(listOf(room), "wave"))
                delay(500)
            }
        }
        gus.typing(room).until { it == listOf("user:fay") }
        gus.events().until { it.kind == EventKind.NEWS && it.frame?.signal?.type == "wave" }
        signals.cancel()
        val members = json.parseToJsonElement("""{"listParticipants":{"timeline":"$room"}}""").jsonObject
        assertContains(gus.call(members).toString(), "user:fay")
        val query = SearchRequest("spring", timeline = room, order = SearchOrder.NEWEST)
        while (gus.search(query).hits.isEmpty()) delay(200)
        assertEquals(seq, gus.search(query).hits.single().seqId)
    }

    @Test
    fun `a flow outlasts a suspension, and sync waits for what was missed`(): Unit = scenario {
        val room = chat.group("hal", "ida")
        val hal = open("hal")
        val ida = open("ida")
        ida.sync()
        val seen = async(start = UNDISPATCHED) { ida.message(room, "m1") }
        ida.suspend()
        assertRefused("SUSPENDED") { ida.send(room, Content("asleep")) }
        hal.submit(Draft(OperationKind.APPEND, room, "m1", payload = "wake up".encodeUtf8()))
        hal.sync()
        ida.resume()
        ida.sync()
        assertEquals("wake up", ida.row(room).newest?.text)
        assertEquals("wake up", seen.await().text)
    }

    @Test
    fun `a token source and a consumer that throw are asked again`(): Unit = scenario {
        val room = chat.group("jon")
        val signedIn = AtomicBoolean()
        val jon = Device.open(options("jon")) { if (signedIn.get()) chat.token("jon") else error("no session") }
        opened.add(jon)
        jon.status().until { it.error?.reason == "NO_TOKEN" && "no session" in it.error.toString() }
        signedIn.set(true)
        jon.setOnline(true)
        jon.sync()
        val entries = Channel<String>(Channel.UNLIMITED)
        val failed = AtomicBoolean()
        jon.consume(room) {
            if (it.type == "text") {
                entries.send(it.text)
                check(failed.getAndSet(true))
            }
        }
        assertRefused("INVALID_ARGUMENT") { jon.consume(room) {} }
        jon.send(room, Content("one"))
        jon.send(room, Content("two"))
        assertEquals(listOf("one", "one", "two"), List(3) { entries.receive() })
    }

    @Test
    fun `an edit that merges keeps what it does not name, and can empty the payload`(): Unit = scenario {
        val room = chat.group("kim")
        val kim = open("kim")
        val photo = Content("image", "a cat".encodeUtf8(), mapOf("file" to "cat"))
        val seq = kim.message(room, kim.send(room, photo)).seqId
        suspend fun shown(): List<Any> = kim.window(room, View(50, optimistic = true)).first()
            .messages.single { it.seqId == seq }.let { listOf(it.type, it.text, it.attributes) }
        kim.setOnline(false)
        kim.edit(room, seq, Content(attributes = mapOf("file" to "dog"), merge = true))
        assertEquals(listOf("image", "a cat", mapOf("file" to "dog")), shown())
        kim.edit(room, seq, Content(payload = "".encodeUtf8(), merge = true))
        assertEquals(listOf("image", "", mapOf("file" to "dog")), shown())
        kim.edit(room, seq, Content(payload = "a dog".encodeUtf8(), merge = true))
        kim.submit(Draft(OperationKind.EDIT, room, target = seq, payload = "".encodeUtf8(), merge = true))
        assertEquals(listOf("image", "", mapOf("file" to "dog")), shown())
    }

    @Test
    fun `a rejected message waits for the user`(): Unit = scenario {
        val room = chat.group("ann")
        val max = open("max")
        val id = max.send(room, Content("let me in"))
        assertNotNull(max.outbox().until { it.single().state == OperationState.REJECTED }.single().reason)
        max.setOnline(false)
        max.retry(room, id)
        assertEquals(OperationState.QUEUED, max.outbox().first().single().state)
        assertEquals("let me in", max.row(room).pendingNewest?.text)
        max.discard(room, id)
        assertEquals(emptyList(), max.outbox().first())
    }

    @Test
    fun `a bad call fails alone, and neither bursts nor ended flows use up the queue`(): Unit = scenario {
        val kim = open("kim", offline = true)
        assertRefused("INVALID_ARGUMENT") { kim.send("", Content("nowhere")) }
        assertRefused("INVALID_ARGUMENT") { kim.markRead("conv/a", -1) }
        assertRefused("INVALID_ARGUMENT") { kim.window("conv/a", View(1, tag = "a", withoutReplies = true)).first() }
        assertRefused("OFFLINE") { kim.sync() }
        repeat(1100) { assertEquals(Phase.OFFLINE, kim.status().first().phase) }
        assertEquals(List(3000) { Stats() }, List(3000) { async { kim.stats() } }.awaitAll())
    }

    @Test
    fun `opening a path again replaces its device, and a logout ends flows and wipes the store`(): Unit = scenario {
        val old = open("lea", offline = true)
        old.send("conv/a", Content("kept"))
        val replaced = launch(start = UNDISPATCHED) { assertRefused("REOPENED") { old.outbox().collect() } }
        val lea = open("lea", offline = true)
        replaced.join()
        assertEquals("kept", lea.outbox().first().single().text)
        val observer = launch(start = UNDISPATCHED) { lea.timelines().collect() }
        lea.logout()
        observer.join()
        assertRefused("CLOSED") { lea.stats() }
        assertEquals(emptyList(), open("lea", offline = true).outbox().first())
    }
}
