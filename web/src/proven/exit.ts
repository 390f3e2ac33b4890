// The file that an owner needs to leave without the validators.

import { enterChain, presentOwner } from "../account/owner.ts";
import { api } from "../app/connection.ts";
import { download } from "../ui/download.ts";
import { contractOf } from "./signing.ts";
import { t } from "./texts.ts";

const DOWNLOAD_MS_MAX = 60_000; // it has megabytes; longer: the next node is asked

/** Download the exit's proving key, if it is the chain's. The file's name says where the state is. */
export async function saveExitKey(owner = presentOwner()): Promise<void> {
  await enterChain(owner);
  const contract = await contractOf(owner);
  const file = await api.bytes("/v1/proven/exit-key", {}, DOWNLOAD_MS_MAX);
  if (!(await contract.isExitKey(file))) throw new Error(t("proven.exit.other"));
  download(`exit-${contract.address}-${contract.state}.key`, new Blob([file.slice()]));
}
