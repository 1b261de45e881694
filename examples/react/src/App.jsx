import { openShared, refusalOf, textOf, userOf, webSocket } from "@tidemark/device";
import { DeviceProvider, useDevice, useOpenDevice, useStatus, useWindow } from "@tidemark/device/react";

function connect(name) {
  localStorage.device ??= crypto.randomUUID();
  const device = localStorage.device;
  async function token() {
    const response = await fetch(`/api/token?${new URLSearchParams({ name, device })}`, { method: "POST" });
    if (!response.ok) throw new Error(`the backend answered ${response.status}`);
    return response.text();
  }
  const dial = webSocket("http://127.0.0.1:7405");
  return openShared({ user: `user:${name}`, device, token, dial, maxBehind: 1000 });
}

function Chat({ timeline }) {
  const device = useDevice();
  const { phase, error } = useStatus();
  const { window, messages, pending, older } = useWindow(timeline);
  const send = (form) => device.send(timeline, { type: "text", payload: form.get("text") });
  return (
    <main>
      <p role="status">{phase} {error?.message}</p>
      {window?.older && <button onClick={older}>Older messages</button>}
      <ul>
        {messages.map((m) => <li key={m.seq_id}>{userOf(m.sender)}: {textOf(m)}</li>)}
        {pending.map((op) => <li key={op.id}>{textOf(op)} ({op.reason ? refusalOf(op).text : op.state})</li>)}
      </ul>
      <form action={send}>
        <input name="text" aria-label="Message" required /> <button>Send</button>
      </form>
    </main>
  );
}

export default function App() {
  const name = new URLSearchParams(location.search).get("user") ?? "ann";
  const { device, error } = useOpenDevice(name, () => connect(name));
  return (
    <DeviceProvider device={device} fallback={error?.message ?? "Opening…"}>
      <Chat timeline="conv/lobby" />
    </DeviceProvider>
  );
}
