// Keeps out of the trading view what only areas that are loaded on demand need.

import { readFileSync } from "node:fs";
import { dirname, relative, resolve } from "node:path";
import { type Metafile, type Plugin, transform } from "esbuild";

const ON_DEMAND =
  /^(src\/(calls|claims|crosschain|device|funds|leaving|liquidity|loans|market\/tools|network|notes|orders\/split|outcomes|private|proposals|proven|send|shop|staking)|protocol\/src\/(crosschain|funds|notes|shop|states))\//;
/** By their first modules, which call `noteUseOf`: until then, nothing of them is prefetched. */
const LARGE_AREAS = {
  crosschain: "src/crosschain/Panel.tsx",
  leaving: "src/leaving/Leaving.tsx", // never calls it
  notes: "src/notes/PrivatePage.tsx", // never calls it
  proven: "src/proven/ProvenTrading.tsx",
  rooms: "src/private/PrivateRooms.tsx",
  shop: "src/shop/ShopPage.tsx",
};
const FRAME = "src/app/Frame.tsx";
const CONNECTION = "src/app/connection.ts";
const INDEX = "protocol/src/index.ts";
const COPIED = [INDEX, "protocol/src/views/encoders.ts", "protocol/src/views/queries.ts"];
const COPY = "?on-demand";

const isOnDemand = (path: string) => ON_DEMAND.test(relative(".", path));

/** Not every module of an area: the trading view loads some of them for its notices. */
const needsCopy = (path: string) =>
  isOnDemand(path) && /\b(encoders|queries)\b/.test(readFileSync(path, "utf8"));

/** Makes a module of each style sheet of these areas. esbuild would add it to the first one. */
export const ownStyles: Plugin = {
  name: "own-styles",
  setup(build) {
    build.onLoad({ filter: /\.css$/ }, async ({ path }) => {
      if (!isOnDemand(path)) return;
      const { code } = await transform(readFileSync(path), { loader: "css", minify: true });
      if (code.includes("@import")) throw new Error(`${path}: import style sheets from modules`);
      const contents = `const sheet = new CSSStyleSheet();
        sheet.replaceSync(${JSON.stringify(code)});
        document.adoptedStyleSheets.push(sheet);`;
      return { contents, loader: "js" };
    });
  },
};

/**
 * Gives these areas a copy of the generated encoders and queries, which have no state.
 * esbuild never splits a module, so the trading view would load all that any area uses of them.
 */
export const ownEncoders: Plugin = {
  name: "own-encoders",
  setup(build) {
    const filter = /^@outcry\/protocol$|\/(index|encoders|queries)\.ts$/;
    build.onResolve({ filter }, ({ path, importer, resolveDir, pluginData }) => {
      const file = path.startsWith("@") ? resolve(INDEX) : resolve(resolveDir, path);
      if (!COPIED.includes(relative(".", file))) return;
      if (pluginData === COPY || needsCopy(importer)) return { path: file, suffix: COPY };
    });
    build.onLoad({ filter }, ({ path, suffix }) => {
      if (suffix === COPY) return { contents: readFileSync(path), loader: "ts", pluginData: COPY };
    });
  },
};

/**
 * Keeps the trading view in few files, which compress far better than dozens of small ones.
 * esbuild makes a file for each set of entry points that share code. So each entry point that an
 * earlier pass has found imports all of the view, which is loaded before it anyway. One that does
 * not use the page's connection is left alone, since it may run in a worker.
 */
export function wholeFrame({ inputs, outputs }: Metafile): Plugin {
  const importedBy = (start: string) => {
    const found = new Set([start]);
    for (const module of found)
      for (const { path, kind } of inputs[module]?.imports ?? [])
        if (kind === "import-statement") found.add(path);
    return found;
  };
  const inFrame = importedBy(FRAME);
  const entries = new Set(Object.values(outputs).map(({ entryPoint }) => entryPoint));
  return {
    name: "whole-frame",
    setup(build) {
      build.onLoad({ filter: /\.tsx?$/ }, ({ path }) => {
        const module = relative(".", path);
        if (!entries.has(module) || inFrame.has(module)) return;
        if (!importedBy(module).has(CONNECTION)) return;
        const contents = `${readFileSync(path, "utf8")}import "./${relative(dirname(path), FRAME)}";`;
        return { contents, loader: "default" };
      });
    },
  };
}

/** The files to prefetch after the `loaded` ones: for each large area, and under "" for everybody. */
export function prefetched({ outputs }: Metafile, loaded: string[]): [string, string[]][] {
  const filesOf = (module: string) =>
    Object.keys(outputs).filter((file) => outputs[file]?.entryPoint === module);
  const reached = (starts: string[], excluded: string[]) => {
    const found = new Set(starts);
    for (const file of found)
      for (const { path, external } of outputs[file]?.imports ?? [])
        if (!external && !excluded.includes(path)) found.add(path);
    return [...found];
  };
  const common = reached(loaded, Object.values(LARGE_AREAS).flatMap(filesOf));
  const areas = Object.entries(LARGE_AREAS).map(([area, module]): [string, string[]] => [
    area,
    reached(filesOf(module), common),
  ]);
  return [["", common.filter((file) => !loaded.includes(file))], ...areas];
}
