/* The field in which pairings have their values, built on fp2 in two steps:

       fp6  = fp2[v], where v^3 = 9 + i
       fp12 = fp6[w], where w^2 = v

   As in field.h, the result comes first and may be an argument, too. */
#pragma once

#include "field.h"

/* c0 + c1 v + c2 v^2 */
typedef struct {
    fp2 c0, c1, c2;
} fp6;

/* even + odd w */
typedef struct {
    fp6 even, odd;
} fp12;

/* (9 + i)^(k (p - 1) / 6): the p-th power of w^k is w^k times this. */
extern const fp2 FROBENIUS[6];

void fp12_set_one(fp12 *r);
bool fp12_is_one(const fp12 *a);
void fp12_mul(fp12 *r, const fp12 *a, const fp12 *b);
void fp12_square(fp12 *r, const fp12 *a);
void fp12_invert(fp12 *r, const fp12 *a);
void fp12_frobenius(fp12 *r, const fp12 *a); /* the power p */
void fp12_conjugate(fp12 *r, const fp12 *a); /* the power p^6 */

/* Multiplies by w0 + w1 w + w3 w^3, the form that the value of a line has. */
void fp12_mul_sparse(fp12 *r, const fp2 *w0, const fp2 *w1, const fp2 *w3);

/* Only for elements whose order divides p^4 - p^2 + 1. Their conjugate is their inverse. */
void fp12_square_cyclotomic(fp12 *r, const fp12 *a);
