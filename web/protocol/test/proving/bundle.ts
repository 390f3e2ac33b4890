// Bundles globals.ts into the folder that is given, as the page's build bundles the prover.

import { build } from "esbuild";
import { proverFiles } from "../../../proving.ts";

await build({
  entryPoints: ["protocol/test/proving/globals.ts"],
  bundle: true,
  minify: true,
  format: "esm",
  loader: { ".wasm": "file" },
  plugins: [proverFiles],
  outdir: process.argv[2],
});
