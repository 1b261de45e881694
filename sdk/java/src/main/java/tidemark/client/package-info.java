/**
 * The Java SDK of Tidemark. Start with {@link tidemark.client.TidemarkClient}. Requests and replies are the generated
 * messages of the package {@code tidemark.api}.
 */
package tidemark.client;
