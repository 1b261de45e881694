import { openShared, SignedOut, webSocket } from "@tidemark/device";

async function token(): Promise<string> {
  const response = await fetch("/api/token", { method: "POST" });
  if (response.status === 401) throw new SignedOut();
  if (!response.ok) throw new Error(`the backend answered ${response.status}`);
  return response.text();
}

export function connect(gateway: string, name: string, device: string) {
  return openShared({ user: "user:" + name, device, token, dial: webSocket(gateway), maxBehind: 1000 });
}
