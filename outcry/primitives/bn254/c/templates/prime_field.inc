/* One prime field: a template that field.h fills in with FIELD, the name of its type, and MODULUS.

   The two fields have a type each, so that the compiler notices if they are confused. */

#define F(name) JOIN(FIELD, name)

typedef struct {
    u256 held; /* see residue.h */
} FIELD;

INLINE void F(set_zero)(FIELD *r) { r->held = (u256){{0}}; }
INLINE void F(set_one)(FIELD *r) { r->held = MODULUS.one; }

INLINE void F(add)(FIELD *r, const FIELD *a, const FIELD *b) {
    residue_add(&r->held, &a->held, &b->held, &MODULUS);
}

INLINE void F(sub)(FIELD *r, const FIELD *a, const FIELD *b) {
    residue_sub(&r->held, &a->held, &b->held, &MODULUS);
}

static inline void F(mul)(FIELD *r, const FIELD *a, const FIELD *b) {
    residue_mul(&r->held, &a->held, &b->held, &MODULUS);
}

INLINE void F(double)(FIELD *r, const FIELD *a) { F(add)(r, a, a); }
INLINE void F(negate)(FIELD *r, const FIELD *a) { F(sub)(r, &(FIELD){{{0}}}, a); }
INLINE void F(square)(FIELD *r, const FIELD *a) { F(mul)(r, a, a); }

INLINE void F(pow)(FIELD *r, const FIELD *base, const u256 *exponent) {
    residue_pow(&r->held, &base->held, exponent, &MODULUS);
}

/* 0 gives 0. */
INLINE void F(invert)(FIELD *r, const FIELD *a) { residue_invert(&r->held, &a->held, &MODULUS); }

INLINE bool F(equal)(const FIELD *a, const FIELD *b) {
    return residue_equal(&a->held, &b->held, &MODULUS);
}

INLINE bool F(is_zero)(const FIELD *a) { return F(equal)(a, &(FIELD){{{0}}}); }

INLINE void F(from_number)(FIELD *r, const u256 *number) {
    residue_from_number(&r->held, number, &MODULUS);
}

INLINE void F(to_number)(u256 *r, const FIELD *a) { residue_to_number(r, &a->held, &MODULUS); }

/* Reads any word, and returns whether it was below the prime. */
static inline bool F(read)(FIELD *r, const u8 *word) {
    u256 number;
    u256_read(&number, word);
    F(from_number)(r, &number);
    return u256_less(&number, &MODULUS.prime);
}

static inline void F(write)(u8 *word, const FIELD *a) {
    u256 number;
    F(to_number)(&number, a);
    u256_write(word, &number);
}

#undef F
#undef FIELD
#undef MODULUS
