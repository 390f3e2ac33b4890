// The functions of the vault and of tokens that a trader needs, and the reading of their views.

import * as AbiEvent from "ox/AbiEvent";
import * as AbiFunction from "ox/AbiFunction";
import type { Hex } from "ox/Hex";
import { type Chain, ChainFault } from "./chain.ts";

export const VAULT = {
  deposit: AbiFunction.from("function deposit(uint256, uint256, address)"),
  depositWithPermit: AbiFunction.from(
    "function deposit_with_permit(uint256, uint256, address, uint256, uint8, bytes32, bytes32)",
  ),
  act: AbiFunction.from("function act(bytes)"),
  claim: AbiFunction.from(
    "function claim(uint256, uint256, address, uint256, uint256, uint256, bytes32[])",
  ),
  isClaimed: AbiFunction.from("function is_claimed(uint256, uint256) returns (bool)"),
  lastRollup: AbiFunction.from("function last_rollup() returns (uint256, uint256, bytes32)"),
  stopped: AbiFunction.from("function stopped() returns (bool)"),
  token: AbiFunction.from("function token(uint256) returns (address, uint256)"),
  window: AbiFunction.from("function window_s() returns (uint256)"),
};

export const ENTRY = AbiEvent.from(
  "event Entry(uint256 indexed index, uint256 kind, address indexed account, uint256 token, uint256 units, bytes32 accumulator, bytes actions)",
);

export const TOKEN = {
  allowance: AbiFunction.from("function allowance(address, address) returns (uint256)"),
  approve: AbiFunction.from("function approve(address, uint256)"),
  balanceOf: AbiFunction.from("function balanceOf(address) returns (uint256)"),
  name: AbiFunction.from("function name() returns (string)"),
  nonces: AbiFunction.from("function nonces(address) returns (uint256)"),
  permit: AbiFunction.from(
    "function permit(address, address, uint256, uint256, uint8, bytes32, bytes32)",
  ),
  permitByBytes: AbiFunction.from("function permit(address, address, uint256, uint256, bytes)"),
  separator: AbiFunction.from("function DOMAIN_SEPARATOR() returns (bytes32)"),
  version: AbiFunction.from("function version() returns (string)"),
};

/** What a contract's view returns. */
export async function view<const View extends AbiFunction.AbiFunction>(
  chain: Chain,
  to: Hex,
  called: View,
  ...inputs: readonly (Hex | bigint)[]
): Promise<AbiFunction.decodeResult.ReturnType<View>> {
  const loose: AbiFunction.AbiFunction = called;
  const answer = await chain.call({ to, data: AbiFunction.encodeData(loose, inputs) });
  if (answer === "0x") throw new ChainFault("no_vault");
  try {
    return AbiFunction.decodeResult(called, answer);
  } catch {
    throw new ChainFault("nonsense");
  }
}
