// Makes the package for other programs in the folder that is given, by default `dist`.
//
// The page is built from the sources, but Node.js runs no TypeScript inside node_modules. So this
// compiles them, and gives the result a manifest of its own.

import { execFileSync } from "node:child_process";
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";

const here = import.meta.dirname;
const out = resolve(process.argv[2] ?? join(here, "dist"));
const compiler = join(here, "../node_modules/typescript/bin/tsc");
const options = ["--project", join(here, "tsconfig.pack.json"), "--outDir", join(out, "lib")];
execFileSync(process.execPath, [compiler, ...options], { stdio: "inherit" });

const manifest = JSON.parse(readFileSync(join(here, "package.json"), "utf8"));
for (const [door, source] of Object.entries<string>(manifest.exports)) {
  manifest.exports[door] = source.replace(/^\.\/src\/(.*)\.ts$/, "./lib/$1.js");
}
writeFileSync(join(out, "package.json"), `${JSON.stringify(manifest, null, 2)}\n`);
const kernel = "proving/built/kernel.wasm";
cpSync(join(here, "src", kernel), join(out, "lib", kernel));
cpSync(join(here, "../../LICENSE"), join(out, "LICENSE"));
for (const name of ["README.md", "examples"]) {
  cpSync(join(here, name), join(out, name), { recursive: true });
}
