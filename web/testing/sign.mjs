// Signs typed data with MetaMask's library: a line of JSON in, a line of JSON out.

import { createInterface } from "node:readline";
import { SignTypedDataVersion, signTypedData } from "@metamask/eth-sig-util";

console.log("ready");
for await (const line of createInterface({ input: process.stdin })) {
  const { secret, text } = JSON.parse(line);
  try {
    const signature = signTypedData({
      privateKey: Buffer.from(secret, "hex"),
      data: JSON.parse(text),
      version: SignTypedDataVersion.V4,
    });
    console.log(JSON.stringify({ signature }));
  } catch (error) {
    console.log(JSON.stringify({ error: error.message }));
  }
}
