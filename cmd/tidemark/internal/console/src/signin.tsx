import { useState } from "preact/hooks";
import { settings, token } from "./client.js";
import { begin } from "./oidc.js";
import { Form, Note, Section } from "./ui.js";

/** Signs in with a key or token, or out with none. The reload drops all that the page has loaded. */
export function signIn(secret: string) {
  token.set(secret);
  location.reload();
}

export function SignIn({ problem }: { problem?: string }) {
  const [error, setError] = useState(problem ?? (token.get() && "the cluster refuses this key or token"));
  const send = (secret = "") => (/^[!-~]+$/.test(secret) ? signIn(secret) : setError("that is no key or token"));
  return (
    <main class="narrow">
      <h1>Tidemark</h1>
      <Section title="Sign in">
        {error && <Note tone="bad">Not signed in: {error}.</Note>}
        <Form
          fields={{ token: { label: "API key or token", type: "password", required: true } }}
          button="Sign in" send={(values) => send(values.token?.trim())}
        />
        {settings.oidc_issuer && (
          <button onClick={() => begin().catch((failure) => setError(failure.message))}>
            Sign in at {new URL(settings.oidc_issuer).host}
          </button>
        )}
        <p class="soft">You can do here what your grants allow. This tab keeps the key until you close it.</p>
      </Section>
    </main>
  );
}
