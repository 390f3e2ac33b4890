/* What residue_plain.c computes, for x86-64 with BMI2 and ADX. Part of residue.h.

   mulx leaves the flags alone, and adcx and adox carry on one flag each. So the low and the high
   halves of a row of products are added in two chains at once, which no compiler does. */
#pragma once

/* (low, high) += rdx * the limb at this offset of x */
#define ADX_TERM(x, offset, low, high)                                                            \
    "mulxq " #offset "(%[" #x "]), %[lo], %[hi]\n"                                                \
    "adcxq %[lo], %[" #low "]\n"                                                                  \
    "adoxq %[hi], %[" #high "]\n"

/* (t0 .. t4) += rdx * x */
#define ADX_ROW(x, t0, t1, t2, t3, t4)                                                            \
    "xorl %k[lo], %k[lo]\n"                                                                       \
    ADX_TERM(x, 0, t0, t1) ADX_TERM(x, 8, t1, t2) ADX_TERM(x, 16, t2, t3) ADX_TERM(x, 24, t3, t4) \
    "adcq $0, %[" #t4 "]\n"

/* Adds the multiple of the prime that makes t0 zero; that register is the next row's t4. */
#define ADX_REDUCE(t0, t1, t2, t3, t4)                                                            \
    "movq %c[inverse](%[m]), %%rdx\n"                                                             \
    "imulq %[" #t0 "], %%rdx\n" ADX_ROW(m, t0, t1, t2, t3, t4)

#define ADX_STEP(offset, ...)                                                                     \
    "movq " #offset "(%[b]), %%rdx\n" ADX_ROW(a, __VA_ARGS__) ADX_REDUCE(__VA_ARGS__)

INLINE void residue_mul(u256 *r, const u256 *a, const u256 *b, const modulus *m) {
    u64 t0, t1, t2, t3, t4, lo, hi;
    __asm__("movq (%[b]), %%rdx\n"
            "mulxq (%[a]), %[t0], %[t1]\n"
            "mulxq 8(%[a]), %[lo], %[t2]\n   addq %[lo], %[t1]\n"
            "mulxq 16(%[a]), %[lo], %[t3]\n  adcq %[lo], %[t2]\n"
            "mulxq 24(%[a]), %[lo], %[t4]\n  adcq %[lo], %[t3]\n"
            "adcq $0, %[t4]\n"
            ADX_REDUCE(t0, t1, t2, t3, t4)
            ADX_STEP(8, t1, t2, t3, t4, t0)
            ADX_STEP(16, t2, t3, t4, t0, t1)
            ADX_STEP(24, t3, t4, t0, t1, t2)
            : [t0] "=&r"(t0), [t1] "=&r"(t1), [t2] "=&r"(t2), [t3] "=&r"(t3), [t4] "=&r"(t4),
              [lo] "=&r"(lo), [hi] "=&r"(hi)
            : [a] "r"(a), [b] "r"(b), [m] "r"(m), [inverse] "i"(offsetof(modulus, negated_inverse))
            : "rdx", "cc", "memory");
    r->limb[0] = t4, r->limb[1] = t0, r->limb[2] = t1, r->limb[3] = t2;
}

/* (x0 .. x3) += or -= the number at this address */
#define ADX_CHAIN(first, next, from, x)                                                           \
    #first " (%[" #from "]), %[" #x "0]\n"   #next " 8(%[" #from "]), %[" #x "1]\n"               \
    #next " 16(%[" #from "]), %[" #x "2]\n"  #next " 24(%[" #from "]), %[" #x "3]\n"

#define ADX_EACH(move, from, to)                                                                  \
    #move " %[" #from "0], %[" #to "0]\n"  #move " %[" #from "1], %[" #to "1]\n"                  \
    #move " %[" #from "2], %[" #to "2]\n"  #move " %[" #from "3], %[" #to "3]\n"

#define ADX_OPERANDS                                                                              \
    : [x0] "+&r"(x0), [x1] "+&r"(x1), [x2] "+&r"(x2), [x3] "+&r"(x3),                             \
      [y0] "=&r"(y0), [y1] "=&r"(y1), [y2] "=&r"(y2), [y3] "=&r"(y3)                              \
    : [b] "r"(b), [twice] "r"(&m->twice)                                                          \
    : "cc", "memory"

/* Both compute the result with and without 2p, and keep the one that the carry names. */
INLINE void residue_add(u256 *r, const u256 *a, const u256 *b, const modulus *m) {
    u64 x0 = a->limb[0], x1 = a->limb[1], x2 = a->limb[2], x3 = a->limb[3], y0, y1, y2, y3;
    __asm__(ADX_CHAIN(addq, adcq, b, x) ADX_EACH(movq, x, y)
            ADX_CHAIN(subq, sbbq, twice, y) ADX_EACH(cmovncq, y, x) ADX_OPERANDS);
    r->limb[0] = x0, r->limb[1] = x1, r->limb[2] = x2, r->limb[3] = x3;
}

/* A difference below 0 has wrapped around to above 2^256 - 2p, and only then adding 2p carries. */
INLINE void residue_sub(u256 *r, const u256 *a, const u256 *b, const modulus *m) {
    u64 x0 = a->limb[0], x1 = a->limb[1], x2 = a->limb[2], x3 = a->limb[3], y0, y1, y2, y3;
    __asm__(ADX_CHAIN(subq, sbbq, b, x) ADX_EACH(movq, x, y)
            ADX_CHAIN(addq, adcq, twice, y) ADX_EACH(cmovcq, y, x) ADX_OPERANDS);
    r->limb[0] = x0, r->limb[1] = x1, r->limb[2] = x2, r->limb[3] = x3;
}
