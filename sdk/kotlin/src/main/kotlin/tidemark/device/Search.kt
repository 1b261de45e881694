@file:UseSerializers(AsRfc3339::class)

package tidemark.device

import kotlinx.serialization.SerialName
import kotlinx.serialization.Serializable
import kotlinx.serialization.UseSerializers
import java.time.Instant

/** A query with its filters. See docs/reference/search.md. */
@Serializable
data class SearchRequest(
    val query: String,
    val prefix: String = "",
    val timeline: String = "",
    val sender: String = "",
    val type: String = "",
    val attributes: Map<String, String> = emptyMap(),
    val since: Instant? = null,
    val until: Instant? = null,
    /** Finds timelines instead of messages. */
    val timelines: Boolean = false,
    val order: SearchOrder? = null,
    val pageSize: Int = 0,
    val pageToken: String = "",
)

/** Which hits come first. */
@Serializable
enum class SearchOrder {
    @SerialName("SEARCH_ORDER_NEWEST")
    NEWEST,

    @SerialName("SEARCH_ORDER_SCORE")
    SCORE,
}

/** A page of hits. */
@Serializable
data class SearchResponse(
    val hits: List<SearchHit> = emptyList(),
    val nextPageToken: String? = null,
    val total: Long? = null,
    /** How far the index is behind, such as "0.250s". */
    val lag: String? = null,
    val rebuilding: Boolean = false,
    val indexedPrefix: String = "",
    val indexedSince: Instant? = null,
)

/** A message that was found. [View.around] opens the conversation there. */
@Serializable
data class SearchHit(
    val timeline: String = "",
    val seqId: Long = 0,
    val messageId: String = "",
    val sender: String = "",
    val type: String = "",
    val serverTime: Instant? = null,
    val attributes: Map<String, String> = emptyMap(),
    val snippet: List<SnippetPart> = emptyList(),
    val score: Double = 0.0,
    val expiresAt: Instant? = null,
    val threadSeqId: Long = 0,
)

/** A part of the text of a hit. */
@Serializable
data class SnippetPart(val text: String = "", val match: Boolean = false)
