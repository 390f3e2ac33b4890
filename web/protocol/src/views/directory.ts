// Written by scripts/views.py from answers/directory.py, which explains the fields.

/** The coin that pays for gas on the EVM chain. */
export interface CurrencyView {
  name: string;
  symbol: string;
  decimals: number;
}

/** The EVM chain, as a wallet needs it to add the chain. */
export interface ChainView {
  id: number;
  name: string;
  currency: CurrencyView;
  endpoints: string[];
  explorer: string | null;
}

/** The public addresses that this node's operator lists. */
export interface DirectoryView {
  nodes: string[];
  chain: ChainView;
  faucet: string | null;
}

/** What a code stands for, and what to do next. */
export interface Meaning {
  message: string;
  next: string;
}

/** All refusals, by code. */
export interface Errors {
  errors: Record<string, Meaning>;
}

/** The contract that holds the money, and its ABI. */
export interface VaultView {
  address: string;
  chain_id: number;
  abi: Record<string, unknown>[];
}
