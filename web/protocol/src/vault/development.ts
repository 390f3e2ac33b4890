// A wallet (EIP-1193) for play money. It asks nobody, so it signs for one development chain only.

import * as Address from "ox/Address";
import type { Hex } from "ox/Hex";
import * as PersonalMessage from "ox/PersonalMessage";
import * as Secp256k1 from "ox/Secp256k1";
import * as Signature from "ox/Signature";
import * as Transaction from "ox/TxEnvelopeEip1559";
import * as TypedData from "ox/TypedData";
import type { Eip1193 } from "../index.ts";
import { DEVELOPMENT_CHAINS } from "../markets.ts";
import { ChainFault, numberIn } from "./chain.ts";

const SPARE_GAS_PERCENT = 25n; // the state can change between the estimate and the block

interface Request {
  to: Hex;
  data: Hex;
  value?: Hex;
  chainId?: Hex;
}

/** The wallet of a key, which reads and sends through `endpoint`. Throws for any other chain than a
 * development chain. */
export function developmentWallet(privateKey: Hex, chainId: number, endpoint: Eip1193): Eip1193 {
  if (!DEVELOPMENT_CHAINS.includes(chainId)) {
    throw new RangeError(`chain ${chainId} is no development chain`);
  }
  const from = Address.fromPublicKey(Secp256k1.getPublicKey({ privateKey }));
  const read = async (method: string, ...params: unknown[]) =>
    numberIn(await endpoint.request({ method, params }));

  async function sign(payload: Hex, wantedChain: unknown) {
    const chains = [wantedChain, await read("eth_chainId")];
    if (chains.some((id) => Number(id) !== chainId)) throw new ChainFault("other_chain");
    return Secp256k1.sign({ payload, privateKey });
  }

  async function send({ to, data, value = "0x0", chainId: wantedChain }: Request) {
    const [nonce, gas, price, tip] = await Promise.all([
      read("eth_getTransactionCount", from, "pending"),
      read("eth_estimateGas", { from, to, data, value }),
      read("eth_gasPrice"),
      read("eth_maxPriorityFeePerGas"),
    ]);
    const transaction = Transaction.from({
      chainId,
      nonce,
      to,
      data,
      value: BigInt(value),
      gas: gas + (gas * SPARE_GAS_PERCENT) / 100n,
      maxFeePerGas: 2n * price,
      maxPriorityFeePerGas: tip,
    });
    const signature = await sign(Transaction.getSignPayload(transaction), wantedChain ?? chainId);
    const params = [Transaction.serialize(transaction, { signature })];
    return endpoint.request({ method: "eth_sendRawTransaction", params });
  }

  return {
    async request({ method, params = [] }) {
      switch (method) {
        case "eth_accounts":
        case "eth_requestAccounts":
          return [from];
        case "eth_chainId":
          return `0x${chainId.toString(16)}`;
        case "eth_sendTransaction":
          return send(...(params as [Request]));
        case "eth_signTypedData_v4": {
          const [, text] = params as [signer: string, text: string];
          const typed = JSON.parse(text);
          return Signature.toHex(await sign(TypedData.getSignPayload(typed), typed.domain.chainId));
        }
        case "personal_sign": {
          const [message] = params as [Hex];
          return Signature.toHex(await sign(PersonalMessage.getSignPayload(message), chainId));
        }
        default:
          return endpoint.request({ method, params });
      }
    },
  };
}
