package tidemark.device

import kotlinx.serialization.Serializable

/** What [Device.open] needs. A bound of 0 is none. */
@Serializable
data class Options(
    /** The file of the store, in a directory that exists and that backups leave out. */
    val path: String,
    val user: String,
    /** The name of this installation. Keep it out of backups too. */
    val device: String,
    /** Addresses such as `https://chat.example.com`. */
    val gateways: List<String>,
    /** Opens without connecting, until [Device.setOnline]. */
    val offline: Boolean = false,
    /** Empties the store first, with its outbox. It is the remedy for CORRUPT, NEWER and OTHER_ACCOUNT. */
    val wipe: Boolean = false,
    /** Takes over a store that the same user had under another device name. */
    val adoptCopy: Boolean = false,
    /** Beyond it, the device evicts messages that it can fetch again. */
    val maxStoreBytes: Long = 0,
    /** The most entries of a conversation that the device catches up with. */
    val maxBehind: Long = 0,
    /** This and [maxAgeMillis] end the sending of an operation. */
    val maxAttempts: Int = 0,
    val maxAgeMillis: Long = 0,
    /** The prefix of the timelines whose messages come by way of the inbox. */
    val conversations: String = "conv/",
    /** Lets an edit replace one that the device has not seen. */
    val overwritingEdits: Boolean = false,
    /** Follows neither the device's own inbox nor the broadcast. */
    val withoutPushes: Boolean = false,
    /** Labels the gateway's metrics of delivery. */
    val appVersion: String = "",
)
