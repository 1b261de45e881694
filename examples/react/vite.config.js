import { sign } from "node:crypto";
import { readFileSync } from "node:fs";
import react from "@vitejs/plugin-react";

const encode = (part) => Buffer.from(JSON.stringify(part)).toString("base64url");

function issueToken(request, response) {
  // This trusts the caller. A real backend takes the name and the device from its session.
  const { name, device } = Object.fromEntries(new URL(request.url, "http://localhost").searchParams);
  const now = Math.floor(Date.now() / 1000);
  const claims = { iss: "chat", aud: "tidemark", sub: name, sid: device, iat: now, exp: now + 900 };
  const text = `${encode({ alg: "EdDSA" })}.${encode(claims)}`;
  const signature = sign(null, Buffer.from(text), readFileSync("../tidemark-dev/chat-token.key"));
  response.end(`${text}.${signature.toString("base64url")}`);
}

function configureServer(server) {
  server.middlewares.use("/api/token", issueToken);
}

export default {
  plugins: [react(), { name: "tokens", configureServer }],
  server: { port: 5173, strictPort: true },
};
