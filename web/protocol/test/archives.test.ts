import assert from "node:assert/strict";
import { test } from "node:test";
import { mayFollow } from "../src/history/archives.ts";

test("a remote node leads only to public names with HTTPS", () => {
  const node = "https://node.example";
  assert.ok(mayFollow("https://archive.example/api", node));
  assert.ok(!mayFollow("http://archive.example", node));
  for (const host of ["localhost", "10.0.0.1", "[fd00::1]", "nas", "nas.local.", "me@a.example"]) {
    assert.ok(!mayFollow(`https://${host}`, node), host);
  }
});

test("a node on this machine can list an archive on this machine", () => {
  assert.ok(mayFollow("http://127.0.0.1:8002", "http://localhost:8001"));
});
