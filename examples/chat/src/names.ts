import { userOf } from "@tidemark/device";

/** The sender of the backend's notices. A cluster with certificates lets no user send under that name. */
export const service = "service:chat";
export const bot = service + "#bot";

/** Returns the name that people see of a principal, a sender or a reader. */
export const nameOf = (principal?: string): string =>
  (principal === bot ? "Chat bot" : userOf(principal).replace(/^user:/, ""));
