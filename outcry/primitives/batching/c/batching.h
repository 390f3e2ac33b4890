/* What the files of this library share.
 *
 * A function `batch_x(results, count, ...)` gets arrays of `count` items, and zeroed results.
 */
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#define EXPORT __attribute__((visibility("default")))

typedef uint8_t bytes16[16], bytes32[32], bytes64[64];
typedef unsigned long long length;

/* Functions of libsodium. Each returns 0 if it succeeds. */
typedef int verify_fn(const uint8_t *signature, const uint8_t *message, length, const uint8_t *key);
typedef int sign_fn(uint8_t *signature, length *, const uint8_t *message, length,
                    const uint8_t *secret);
typedef int agree_fn(uint8_t *secret, const uint8_t *private, const uint8_t *public);
typedef int decrypt_fn(uint8_t *plain, length *, uint8_t *unused, const uint8_t *cipher, length,
                       const uint8_t *associated, length, const uint8_t *nonce, const uint8_t *key);
typedef int sha256_fn(uint8_t *digest, const uint8_t *message, length);

extern struct sodium {
    verify_fn *verify;
    sign_fn *sign;
    agree_fn *agree;
    decrypt_fn *decrypt;
    sha256_fn *sha256;
} sodium;
