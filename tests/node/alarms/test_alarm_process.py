"""A real validator that has no peer and no block raises the alarm, and reports it."""

import os
import subprocess
import sys
import time

import httpx
import msgspec
import pytest
import trio

from outcry.answers.node import Status
from outcry.cli.doctor.diagnosis import diagnose
from outcry.devnet.processes import reserve_port
from outcry.exchange.types.vault_terms import first_stakers
from outcry.node.creation import write_config
from outcry.node.genesis.document import save_genesis
from outcry.node.keys import save_keys
from outcry.primitives.evm.guard import ValidatorTree
from outcry.primitives.text.intervals import HOUR_MS
from tests.client.single_node import GAS_WEI
from tests.node.alarms.scene import Scene
from tests.node.signing_house import GENESIS, KEYS
from tests.settlement.guard.bench import WINDOW_S

pytestmark = pytest.mark.process

PATIENCE_S = 240


async def status_when(http, holds):
    with trio.fail_after(PATIENCE_S):
        while True:
            await trio.sleep(0.5)
            try:
                answer = (await http.get("/v1/status")).raise_for_status()
            except httpx.HTTPError:
                continue
            status = msgspec.json.decode(answer.content, type=Status)
            if status.evm.guard and holds(status.evm):
                return status


async def test_a_lone_validator_warns_of_missing_gas_and_raises_the_alarm(evm, tmp_path):
    root = ValidatorTree(first_stakers(GENESIS.exchange, GENESIS.validators)).root
    api, config = f"127.0.0.1:{reserve_port()}", tmp_path / "node.toml"
    settings = {"node.name": "v0", "api.listen": api, "p2p.listen": f"127.0.0.1:{reserve_port()}"}
    write_config(config, settings | {"evm.endpoints": [evm], "evm.confirmations": 0})
    save_keys(tmp_path / "keys.json", KEYS[0], "secret", scrypt_n=16)
    with Scene(evm, tmp_path, root) as scene:
        young = {"time_ms": time.time_ns() // 1_000_000, "epoch_ms": HOUR_MS}
        save_genesis(tmp_path / "genesis.json", msgspec.structs.replace(scene.genesis, **young))
        command = [sys.executable, "-m", "outcry.node", str(config)]
        node = subprocess.Popen(command, env=os.environ | {"OUTCRY_PASSPHRASE": "secret"})  # noqa: ASYNC220
        scene.callback(node.wait, PATIENCE_S)
        scene.callback(node.terminate)
        async with httpx.AsyncClient(base_url=f"http://{api}", trust_env=False, timeout=60) as http:
            await status_when(http, lambda seen: "gas for an alarm" in seen.trouble)
            scene.deployer.send_gas([KEYS[0].evm_address()], GAS_WEI)
            await scene.commit(1)
            await scene.skip(WINDOW_S // 2)
            await status_when(http, lambda seen: seen.guard.suspect_rollup)
            await scene.skip(WINDOW_S // 8)
            status = await status_when(http, lambda seen: seen.guard.extended_rollup)
            assert next(diagnose(status)).check == "alarm"
            assert "outcry_watchdog_undecided 1" in (await http.get("/metrics")).text
    assert node.returncode == 0
