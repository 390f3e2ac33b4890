// The tokens that a node's answers name.

import type { Token } from "@outcry/protocol";
import { network } from "./connection.ts";
import { t } from "./texts.ts";

/** A token by its symbol or id. Throws if it was admitted after the page was loaded. */
export function tokenOf(name: string | number): Token {
  const token = network.token(name);
  if (!token) throw new Error(t("app.newToken"));
  return token;
}
