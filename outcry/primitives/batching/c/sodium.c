/* Loops over functions of libsodium. */
#include "batching.h"

enum { TAG_BYTES = 16, NONCE_BYTES = 24 };

struct sodium sodium;

/* Called before all else. */
EXPORT void batch_bind(verify_fn *verify, sign_fn *sign, agree_fn *agree, decrypt_fn *decrypt,
                       sha256_fn *sha256) {
    sodium = (struct sodium){verify, sign, agree, decrypt, sha256};
}

/* 1 for each valid Ed25519 signature. Each is verified alone, so none affects another's verdict. */
EXPORT void batch_verify(uint8_t *verdicts, size_t count, const bytes32 *keys,
                         const bytes32 *digests, const bytes64 *signatures) {
    for (size_t i = 0; i < count; i++)
        verdicts[i] = sodium.verify(signatures[i], digests[i], sizeof *digests, keys[i]) == 0;
}

/* The Ed25519 signature of each digest. */
EXPORT void batch_sign(bytes64 *signatures, size_t count, const bytes32 *digests,
                       const bytes64 secret) {
    for (size_t i = 0; i < count; i++)
        sodium.sign(signatures[i], NULL, digests[i], sizeof *digests, secret);
}

/* The X25519 secret with each public key; zeros for a key of small order. */
EXPORT void batch_agree(bytes32 *secrets, size_t count, const bytes32 *publics,
                        const bytes32 private) {
    for (size_t i = 0; i < count; i++)
        if (sodium.agree(secrets[i], private, publics[i]) != 0)
            memset(secrets[i], 0, sizeof *secrets);
}

/* XChaCha20-Poly1305 with a nonce of zeros. A result is 1 if the tag is right, then the text. */
EXPORT void batch_decrypt(uint8_t *results, size_t count, const uint8_t *ciphers,
                          const bytes32 *contexts, const bytes32 *keys, size_t plain_bytes) {
    static const uint8_t nonce[NONCE_BYTES];
    size_t cipher_bytes = plain_bytes + TAG_BYTES;
    for (size_t i = 0; i < count; i++) {
        uint8_t *result = results + i * (1 + plain_bytes);
        result[0] = sodium.decrypt(result + 1, NULL, NULL, ciphers + i * cipher_bytes, cipher_bytes,
                                   contexts[i], sizeof *contexts, nonce, keys[i]) == 0;
    }
}
