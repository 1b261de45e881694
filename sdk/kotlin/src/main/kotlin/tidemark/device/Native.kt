package tidemark.device

/** The functions of tidemark.h. Texts are bytes, because the strings of JNI are not in UTF-8. */
internal object Native {
    init {
        System.loadLibrary("tidemark")
    }

    external fun create(): Long

    external fun send(client: Long, request: ByteArray): ByteArray?

    external fun receive(client: Long, timeoutMillis: Int): ByteArray?
}
