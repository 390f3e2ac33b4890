// The file that an owner needs to leave without the validators.

import { enterChain, presentOwner } from "../account/owner.ts";
import { api } from "../app/connection.ts";
import { download } from "../ui/download.ts";
import { contractOf } from "./signing.ts";
import { t } from "./texts.ts";

const DOWNLOAD_MS_MAX = 60_000; // it has megabytes; longer: the next node is asked

/** Download the exit's command, or its proving key if it needs one. The name locates the state. */
export async function saveExitFile(owner = presentOwner()): Promise<void> {
  await enterChain(owner);
  const contract = await contractOf(owner);
  const { address, state } = contract;
  const name = `exit-${address}-${state}`;
  if (!(await contract.needsExitKey())) {
    download(`${name}.txt`, `outcry state exit --contract ${address} --state ${state} --evm URL\n`);
    return;
  }
  const file = await api.bytes("/v1/proven/exit-key", {}, DOWNLOAD_MS_MAX);
  if (!(await contract.isExitKey(file))) throw new Error(t("proven.exit.other"));
  download(`${name}.key`, new Blob([file.slice()]));
}
