// Names a node's network by its vault, on behalf of test_naming.py, and prints what comes of that.

import { Api, Network } from "../../../web/protocol/src/index.ts";
import { Chain, readOnly, Vault } from "../../../web/protocol/src/vault/index.ts";

const [node, endpoint] = process.argv.slice(2);
const api = new Api([node]);
const network = await Network.open(api);
const vault = new Vault(new Chain(readOnly(endpoint), network.chainId), network, network.vault);
await vault.nameNetwork(api, network.vault).then(
  () => console.log("named"),
  (error) => console.log(error.code ?? error),
);
