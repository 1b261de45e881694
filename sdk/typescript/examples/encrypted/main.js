// Alice sends Bob a message that the cluster cannot read. README.md says what this does not cover.

import { bytesOf, Device, Memory, textOf, webSocket } from "@tidemark/device";
import sodium from "libsodium-wrappers";

await sodium.ready;
const dial = webSocket(process.argv[2] ?? "http://127.0.0.1:7405");
const timeline = "conv/" + crypto.randomUUID();
const keys = { alice: sodium.crypto_box_keypair(), bob: sodium.crypto_box_keypair() };

// Both ciphers take a nonce of this size, which is safe to choose at random. It goes before the ciphertext.
const nonceBytes = 24;

function withNonce(encrypt) {
  const nonce = sodium.randombytes_buf(nonceBytes);
  return new Uint8Array([...nonce, ...encrypt(nonce)]);
}

function split(message) {
  const bytes = bytesOf(message);
  return { nonce: bytes.subarray(0, nonceBytes), sealed: bytes.subarray(nonceBytes) };
}

// This is authenticated with a text, so the cluster cannot pass the text off as another message.
const context = (m) => JSON.stringify([m.timeline, m.sender, m.message_id]);

function encrypt(key, text, m) {
  return withNonce((nonce) => sodium.crypto_aead_xchacha20poly1305_ietf_encrypt(text, context(m), null, nonce, key));
}

/** Throws if the message was changed or moved. */
function decrypt(key, m) {
  const { nonce, sealed } = split(m);
  return sodium.crypto_aead_xchacha20poly1305_ietf_decrypt(null, sealed, context(m), nonce, key, "text");
}

async function write(device) {
  const key = sodium.crypto_aead_xchacha20poly1305_ietf_keygen();
  const box = withNonce((nonce) => sodium.crypto_box_easy(key, nonce, keys.bob.publicKey, keys.alice.privateKey));
  await device.send(timeline, { type: "key", payload: box });
  const id = crypto.randomUUID();
  const payload = encrypt(key, "Meet me at noon.", { timeline, sender: "alice#phone", message_id: id });
  await device.submit({ kind: "append", timeline, id, type: "secret", payload });
}

async function read(device) {
  device.show(timeline);
  const [box, secret] = await new Promise((resolve) =>
    device.window(timeline, 0, 50, ({ messages }) => messages.length === 2 && resolve(messages)),
  );
  const { nonce, sealed } = split(box);
  const key = sodium.crypto_box_open_easy(sealed, nonce, keys.alice.publicKey, keys.bob.privateKey);
  console.log("the cluster has the text:", textOf(secret).includes("noon"));
  console.log("bob reads:", decrypt(key, secret));
  try {
    decrypt(key, { ...secret, sender: "mallory" });
  } catch {
    console.log("under another sender it is refused");
  }
}

const open = (user) => Device.open({ user, device: "phone", store: new Memory(), dial });
const [alice, bob] = [await open("alice"), await open("bob")];
await Promise.all([write(alice), read(bob)]);
await Promise.all([alice.close(), bob.close()]);
