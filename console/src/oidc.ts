// Signing in by OpenID Connect: the authorization code flow with PKCE (RFC 7636), as a public client.

import { toBase64, utf8 } from "@sdk/encoding.js";
import { settings, token } from "./client.js";

const urlSafe = (bytes: Uint8Array) => toBase64(bytes).replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");

/** Returns 256 random bits in URL-safe base64. */
export const secret = () => urlSafe(crypto.getRandomValues(new Uint8Array(32)));

export const sha256 = async (text: string) =>
  new Uint8Array(await crypto.subtle.digest("SHA-256", utf8(text) as Uint8Array<ArrayBuffer>));

const client = { client_id: settings.oidc_client_id, redirect_uri: location.origin + location.pathname };

async function discover(): Promise<{ authorization_endpoint: string; token_endpoint: string }> {
  const response = await fetch(settings.oidc_issuer.replace(/\/$/, "") + "/.well-known/openid-configuration");
  const provider = await response.json();
  if (provider.issuer !== settings.oidc_issuer) throw new Error("the provider names another issuer");
  return provider;
}

/** Leaves for the provider. */
export async function begin(): Promise<void> {
  const attempt = { state: secret(), verifier: secret(), hash: location.hash };
  sessionStorage.setItem("attempt", JSON.stringify(attempt));
  const url = new URL((await discover()).authorization_endpoint);
  const request = {
    ...client, response_type: "code", scope: "openid", state: attempt.state,
    code_challenge: urlSafe(await sha256(attempt.verifier)), code_challenge_method: "S256",
  };
  for (const [name, value] of Object.entries(request)) url.searchParams.set(name, value);
  location.assign(url);
}

/** Gets the token, if the browser has just come back from the provider. The nodes verify it. */
export async function finish(): Promise<void> {
  const answer = new URLSearchParams(location.search);
  if (!answer.has("state")) return;
  const attempt = JSON.parse(sessionStorage.getItem("attempt") ?? "{}");
  sessionStorage.removeItem("attempt");
  history.replaceState(null, "", location.pathname + (attempt.hash ?? ""));
  if (answer.get("state") !== attempt.state) throw new Error("this tab has not begun that sign-in");
  const code = answer.get("code");
  if (!code) throw new Error(`the provider says ${answer.get("error")}`);
  const body = new URLSearchParams({ ...client, grant_type: "authorization_code", code });
  body.set("code_verifier", attempt.verifier);
  const tokens = await (await fetch((await discover()).token_endpoint, { method: "POST", body })).json();
  if (!tokens.access_token) throw new Error(`the provider says ${tokens.error}`);
  token.set(tokens.access_token);
}
