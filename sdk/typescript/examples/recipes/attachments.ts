import type { Device } from "@tidemark/device";

/** Upload is the backend's permission to store one file. */
export interface Upload {
  attachment: string;
  url: string;
}

export async function sendFile(device: Device, conversation: string, file: File, { attachment, url }: Upload) {
  const response = await fetch(url, { method: "PUT", body: file });
  if (!response.ok) throw new Error(`the object store answered ${response.status}`);
  return device.send(conversation, { type: "file", payload: file.name, attributes: { attachment } });
}
