package tidemark.device

import kotlinx.serialization.SerialName
import kotlinx.serialization.Serializable

/** The state of a device and its connection. */
@Serializable
data class Status(
    val phase: Phase = Phase.CONNECTING,
    /** Why the last connection has ended, or what is wrong with the store. */
    val error: Failure? = null,
    /** From then on, an empty list means that the user has no conversations. */
    val listLoaded: Boolean = false,
    /** The device is connected, and lacks nothing that it knows of. */
    val caughtUp: Boolean = false,
    val suspended: Boolean = false,
    /** The store takes no writes, as on a full disk. The device tries again by itself. */
    val readOnly: Boolean = false,
    val clusterAvailable: Boolean = false,
    /** The gateway's clock minus the device's, give or take [clockErrorMillis]. */
    val clockOffsetMillis: Long = 0,
    val clockErrorMillis: Long = 0,
    /** The connection speaks version 2 of the protocol. */
    val receiptsOnScreen: Boolean = false,
)

/** What the connection does. [STOPPED] lasts until [Device.setOnline], and [FAILED] is final. */
@Serializable
enum class Phase {
    @SerialName("connecting")
    CONNECTING,

    @SerialName("online")
    ONLINE,

    @SerialName("offline")
    OFFLINE,

    @SerialName("stopped")
    STOPPED,

    @SerialName("failed")
    FAILED,
}

/** An error. docs/reference/c-library.md lists the reasons. */
@Serializable
data class Failure(val reason: String, val message: String)

/** What a call or a flow of a [Device] throws. */
class DeviceException(failure: Failure) : Exception("${failure.reason}: ${failure.message}") {
    val reason: String = failure.reason
}

/** The bytes in the store, in all and by timeline. */
@Serializable
data class Usage(val bytes: Long = 0, val timelines: Map<String, Long> = emptyMap())

/** Counts requests for missing messages, digests that did not fit, and frames about unknown timelines. */
@Serializable
data class Stats(val pulls: Int = 0, val differences: Int = 0, val strangers: Int = 0)
