// Gives a bundle the two files that the prover loads by their addresses: kernel and worker.

import { build, type Plugin } from "esbuild";

export const PROVING = "protocol/src/proving/";

const ADDRESSES = `import kernel from "./built/kernel.wasm";
  import worker from "prover.js";
  export const kernelUrl = new URL(kernel, import.meta.url);
  export const workerUrl = new URL(worker, import.meta.url);`;

export const proverFiles: Plugin = {
  name: "prover-files",
  setup(outer) {
    outer.onLoad({ filter: /\/proving\/files\.ts$/ }, () => ({ contents: ADDRESSES }));
    outer.onResolve({ filter: /^prover\.js$/ }, ({ path }) => ({
      path: PROVING + path,
      namespace: "worker",
    }));
    outer.onLoad({ filter: /./, namespace: "worker" }, async () => {
      const { format, target, minify, legalComments } = outer.initialOptions;
      const options = { format, target, minify, legalComments, bundle: true };
      const built = await build({ ...options, entryPoints: [`${PROVING}worker.ts`], write: false });
      return { contents: built.outputFiles[0]?.contents, loader: "file" };
    });
  },
};
