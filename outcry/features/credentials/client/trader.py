"""Showing a credential, and waiting for the validators' verdict."""

from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Final

import trio

from outcry.client.envelopes.expiry import believed_time_ms
from outcry.client.envelopes.submission import Submission
from outcry.client.namespace import TraderNamespace
from outcry.exchange.money.conservation import DAY_MS
from outcry.features.credentials.client.viewer import CredentialsViewer
from outcry.features.credentials.lib.holder import HeldCredential
from outcry.features.credentials.types.actions import Claim, ShowCredential
from outcry.features.credentials.types.errors import ShowingRefused, UnknownIssuer
from outcry.features.credentials.types.queries import OwnerClaimsView
from outcry.features.credentials.types.requirements import AGE_YEARS_MAX
from outcry.primitives.ipfs.cid import CID_BYTES, RAW, cid_of

POLL_S: Final = 0.5
PROOF_NAME: Final = "credential-proof"  # each showing replaces the file of the one before


class CredentialsTrader(CredentialsViewer, TraderNamespace):
    """Methods that present credentials. The trading key needs the `transfer` and `chat` scopes."""

    async def show(
        self, credential: HeldCredential, *, age: int = 0, country: bool = False
    ) -> Submission:
        """Prove publicly that you are at least `age` years old, for a fee.

        If `country` is true, your country of residence is disclosed as well.

        Errors: `UnknownIssuer`, `CredentialUnusable`, `AnonCredsMissing`.
        """
        client, issuer = self._client, credential.issuer
        numbers = {one.fingerprint: one.number for one in await self.issuers()}
        if (number := numbers.get(issuer.fingerprint)) is None:
            raise UnknownIssuer(f"this key of {issuer.name} is not admitted")
        owner = client._submitter.holder
        # A proof for an earlier day would tell the node a higher age.
        day = believed_time_ms(client.genesis, (await self.claims_of(owner)).time_ms) // DAY_MS
        claim = Claim(number, age, credential.country if country else None, day)
        impossible = f"no claim can show this; give an age of 0 to {AGE_YEARS_MAX}"
        self._check(ShowCredential(claim, bytes(CID_BYTES), 0), impossible)
        proof = await trio.to_thread.run_sync(credential.prove, client.network, owner, claim)
        with TemporaryDirectory() as folder:
            await trio.Path(folder, PROOF_NAME).write_bytes(proof)
            await client.put_file(Path(folder, PROOF_NAME))
        fee_max = await client.pricing.fee_max(client.pricing.table.showing)
        return await client.batch([ShowCredential(claim, cid_of(proof, RAW), fee_max)])

    async def wait_checked(self, seconds: float = 30) -> OwnerClaimsView:
        """Wait for validators to accept your last confirmed showing, and return your claims.

        If the showing is still pending after `seconds`, its `reason` explains the delay.

        Errors: `ShowingRefused`.
        """
        found = await self.claims_of(self._client.address)
        with trio.move_on_after(seconds):
            while found.showing is None or found.showing.state == "waiting":
                await trio.sleep(POLL_S)
                found = await self.claims_of(self._client.address)
        if found.showing is not None and found.showing.state in ("refused", "expired"):
            raise ShowingRefused(f"{found.showing.reason}; show the credential again")
        return found
