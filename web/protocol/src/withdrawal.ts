// A withdrawal that the owner's wallet signs (EIP-712): it shows token, amount, receiver and fee.
//
//   const signed = await signWithdrawal(api, network, wallet, { owner, token: "USD", units });
//   await sendWithdrawal(api, network, signed);       // repeat it until you know the outcome

import { addressBytes, withdraw } from "./actions.ts";
import { formatUnits } from "./amounts.ts";
import type { Api } from "./api.ts";
import { canonicalSignature, exact, NS_PER_MS, typedData } from "./authorization.ts";
import { checkActions } from "./checks.ts";
import { encode, hex, unhex } from "./codec.ts";
import { Courier } from "./courier.ts";
import { envelopeId } from "./envelope.ts";
import type { Network } from "./network.ts";
import type { Receipt } from "./receipts.ts";
import { Refused } from "./refused.ts";
import type { Eip1193 } from "./trader.ts";
import { secureRandom } from "./validators/sealing.ts";
import { requireLiveRules } from "./versions.ts";
import type { Status } from "./views.ts";

const LIFETIME_MS = 600_000; // block time; later a signature is refused with E115
const LIFETIME_BLOCKS = 19_000; // nearly the most that nodes accept: a person reads the dialog
const BLOCK_TIME_AHEAD_MS_MAX = 3_600_000; // of this clock; a node's later time is not believed

export interface WithdrawalRequest {
  /** The wallet's address. */
  owner: string;
  /** Its id or symbol. */
  token: number | string;
  units: bigint;
  /** The owner, unless told. */
  receiver?: string;
  /** The units out of `units` that go to the sender of the payment; none unless told. */
  fee?: bigint;
  subaccount?: number;
  /** That of an earlier signature whose outcome is unknown: at most one of the two is executed. */
  nonce?: string;
}

/** What the wallet shows. `token` is a symbol, `amount` and `fee` are whole tokens in decimal. */
export interface WithdrawalTerms {
  owner: string;
  subaccount: number;
  token: string;
  amount: string;
  receiver: string;
  fee: string;
  nonce: bigint;
  expiresMs: number;
  lastValid: number;
}

/** It holds no secret, and can be stored as JSON. */
export interface SignedWithdrawal {
  /** The id by which nodes know it. */
  envelope: string;
  /** The bytes, in hex. */
  wire: string;
  nonce: string;
  expiresMs: number;
}

/** What the owner signs in the wallet, for `eth_signTypedData_v4`. */
export function withdrawalMessage(network: Network, terms: WithdrawalTerms): object {
  const fields = {
    owner: "address",
    subaccount: "uint8",
    token: "string",
    amount: "string",
    receiver: "address",
    fee: "string",
    nonce: "uint64",
    expiresMs: "uint64",
    lastValid: "uint64",
  };
  const message = { ...terms, nonce: exact(terms.nonce) };
  return typedData(network.chainId, network.idBytes, "Withdraw", fields, message);
}

/** The wire bytes of the withdrawal that the wallet has signed. */
export function withdrawalWire(network: Network, terms: WithdrawalTerms, signature: string) {
  const { subaccount, token, amount, fee, nonce, expiresMs, lastValid } = terms;
  const [owner, receiver] = [addressBytes(terms.owner), addressBytes(terms.receiver)];
  const fields = [owner, subaccount, token, amount, receiver, fee, nonce, expiresMs, lastValid];
  return encode([4, network.idBytes, ...fields, canonicalSignature(unhex(signature))]);
}

/** Have the wallet sign; nothing is sent. Throws E101, E159 or E426 before the wallet is asked. */
export async function signWithdrawal(
  api: Api,
  network: Network,
  wallet: Eip1193,
  request: WithdrawalRequest,
): Promise<SignedWithdrawal> {
  const { owner, units, receiver = owner, fee = 0n, subaccount = 0 } = request;
  const token = network.token(request.token);
  if (!token || fee < 0n) {
    throw new Refused("E101", "this needs a known token, and a fee of 0 or more", "correct it");
  }
  checkActions([withdraw(token.id, units, receiver, fee)], network);
  const status = await api.get<Status>("/v1/status");
  api.heardStatus(status);
  await requireLiveRules(api);
  const nowMs = Math.min(status.time_ms, Date.now() + BLOCK_TIME_AHEAD_MS_MAX);
  const fresh = BigInt(nowMs) * NS_PER_MS + (BigInt(hex(secureRandom(8))) % NS_PER_MS);
  const terms = {
    owner,
    subaccount,
    token: token.symbol,
    amount: formatUnits(units, token.decimals),
    receiver,
    fee: formatUnits(fee, token.decimals),
    nonce: BigInt(request.nonce ?? fresh),
    expiresMs: nowMs + LIFETIME_MS,
    lastValid: status.height + LIFETIME_BLOCKS,
  };
  const params = [owner, JSON.stringify(withdrawalMessage(network, terms))];
  const signature = await wallet.request({ method: "eth_signTypedData_v4", params });
  const wire = withdrawalWire(network, terms, String(signature));
  const envelope = hex(envelopeId(wire, network.idBytes));
  return { envelope, wire: hex(wire), nonce: `${terms.nonce}`, expiresMs: terms.expiresMs };
}

/** Have a node accept it. The same bytes are executed once, however often they are sent. */
export function sendWithdrawal(
  api: Api,
  network: Network,
  signed: SignedWithdrawal,
): Promise<Receipt> {
  return new Courier(api, network.idBytes).deliver(unhex(signed.wire));
}
