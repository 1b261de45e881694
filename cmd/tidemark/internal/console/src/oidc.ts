// Signing in by OpenID Connect: the authorization code flow with PKCE (RFC 7636), as a public client.

import { toBase64, utf8 } from "@sdk/encoding.js";
import { settings, token } from "./client.js";

const urlSafe = (bytes: Uint8Array) => toBase64(bytes).replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");

/** Returns 256 random bits in URL-safe base64. */
export const secret = () => urlSafe(crypto.getRandomValues(new Uint8Array(32)));

export const sha256 = async (text: string) =>
  new Uint8Array(await crypto.subtle.digest("SHA-256", utf8(text) as Uint8Array<ArrayBuffer>));

/** The parameters of both requests. RFC 8707 wants the resource in each. */
const client = {
  client_id: settings.oidc_client_id, redirect_uri: location.origin + location.pathname,
  ...(settings.oidc_resource && { resource: settings.oidc_resource }),
};

/** Returns the JSON at an address of the provider. A browser does not tell a page why a request has failed. */
async function ask(url: string, request?: RequestInit) {
  const { origin } = new URL(url);
  const allowed = [location.href, settings.oidc_issuer, ...settings.oidc_origins ?? [], ...settings.search_urls ?? []];
  if (!allowed.some((address) => new URL(address).origin === origin)) {
    throw new Error(`the provider has an endpoint at ${origin}; add that to --oidc-origins`);
  }
  const response = await fetch(url, request).catch(() => {
    throw new Error(`${origin} does not answer, or does not allow requests from ${location.origin}`);
  });
  return response.json().catch(() => {
    throw new Error(`${url} answers with the HTTP status ${response.status}, and no JSON`);
  });
}

async function discover(): Promise<{ authorization_endpoint: string; token_endpoint: string }> {
  const provider = await ask(settings.oidc_issuer.replace(/\/$/, "") + "/.well-known/openid-configuration");
  if (provider.issuer !== settings.oidc_issuer) {
    throw new Error(`the provider names another issuer than --oidc-issuer: ${provider.issuer ?? "none"}`);
  }
  if (!provider.authorization_endpoint || !provider.token_endpoint) {
    throw new Error("the provider has no page for signing in; paste one of its tokens");
  }
  return provider;
}

/** Leaves for the provider. */
export async function begin(): Promise<void> {
  const attempt = { state: secret(), verifier: secret(), hash: location.hash };
  sessionStorage.setItem("attempt", JSON.stringify(attempt));
  const url = new URL((await discover()).authorization_endpoint);
  const request = {
    ...client, response_type: "code", scope: settings.oidc_scopes?.join(" ") ?? "openid", state: attempt.state,
    code_challenge: urlSafe(await sha256(attempt.verifier)), code_challenge_method: "S256",
    ...(settings.oidc_audience && { audience: settings.oidc_audience }),
  };
  for (const [name, value] of Object.entries(request)) url.searchParams.set(name, value);
  location.assign(url);
}

/** Returns the error for a refusal in the form of RFC 6749. */
const refusal = (answer: Record<string, string>) =>
  new Error(`the provider says ${[answer.error, answer.error_description].filter(Boolean).join(": ") || "nothing"}`);

/** Gets the token, if the browser has just come back from the provider. The nodes verify it. */
export async function finish(): Promise<void> {
  const answer = new URLSearchParams(location.search);
  if (!answer.has("state")) return;
  const attempt = JSON.parse(sessionStorage.getItem("attempt") ?? "{}");
  sessionStorage.removeItem("attempt");
  history.replaceState(null, "", location.pathname + (attempt.hash ?? ""));
  if (answer.get("state") !== attempt.state) throw new Error("this tab has not begun that sign-in");
  const code = answer.get("code");
  if (!code) throw refusal(Object.fromEntries(answer));
  const body = new URLSearchParams({ ...client, grant_type: "authorization_code", code });
  body.set("code_verifier", attempt.verifier);
  const tokens = await ask((await discover()).token_endpoint, { method: "POST", body });
  const given: string | undefined = settings.oidc_token === "id" ? tokens.id_token : tokens.access_token;
  if (!given) throw refusal(tokens);
  if (given.split(".").length !== 3 && !given.startsWith("tmk_")) {
    throw new Error("the provider gives no JSON Web Token; set --oidc-audience or --oidc-resource, or --oidc-token id");
  }
  token.set(given);
}
