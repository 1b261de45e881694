// A mock of an OpenID provider on loopback.

import { createHash } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import { text } from "node:stream/consumers";

export async function listen(t, handler) {
  const server = createServer(handler).listen(0, "127.0.0.1");
  t.after(() => server.close().closeAllConnections());
  await once(server, "listening");
  return `http://127.0.0.1:${server.address().port}`;
}

/** Starts a provider, and returns the flags with its addresses in place of the real ones. */
export async function startProvider(t, { give, secondOrigin, withoutPage }, flags) {
  let asked;
  const handler = async (request, response) => {
    const { pathname, searchParams } = new URL(request.url, issuer);
    const send = (json) => response.writeHead(200, { "Access-Control-Allow-Origin": "*" }).end(JSON.stringify(json));
    if (issuerOrigin + pathname === issuer.replace(/\/$/, "") + "/.well-known/openid-configuration") {
      const endpoints = { authorization_endpoint: origin + "/authorize", token_endpoint: origin + "/token" };
      return send({ issuer, ...(withoutPage ? {} : endpoints) });
    }
    if (pathname === "/authorize") {
      asked = searchParams;
      return response.writeHead(302, { Location: `${asked.get("redirect_uri")}?code=c&state=${asked.get("state")}` })
        .end();
    }
    if (pathname !== "/token") return response.writeHead(404).end();
    const form = new URLSearchParams(await text(request));
    const challenge = createHash("sha256").update(form.get("code_verifier")).digest("base64url");
    if (challenge !== asked.get("code_challenge") || form.get("client_id") !== "CONSOLE_ID") {
      return send({ error: "invalid_grant" });
    }
    send({ access_token: give(asked, form), id_token: "for.the.console" });
  };
  const issuerOrigin = await listen(t, handler);
  const origin = secondOrigin ? await listen(t, handler) : issuerOrigin;
  const issuer = issuerOrigin + new URL(flags["--oidc-issuer"]).pathname;
  return { ...flags, "--oidc-issuer": issuer, ...(flags["--oidc-origins"] && { "--oidc-origins": origin }) };
}
