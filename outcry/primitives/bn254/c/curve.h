/* The groups G1 and G2 of BN254. group.inc says what both have.

       g1_point p;
       g1_jacobian sum;
       if (!g1_read(&p, bytes)) return false;
       g1_multiply(&sum, &p, &scalar);

   They are written once, in the *.inc files: G(add) is g1_add or g2_add, and F(add) the sum of two
   coordinates. g1.c and g2.c fill these templates in. */
#pragma once

#include "field.h"

#define G(name) JOIN(GROUP, name)
#define F(name) JOIN(FIELD, name)

enum { G1_BYTES = 2 * WORD_BYTES, G2_BYTES = 4 * WORD_BYTES };

#define GROUP g1
#define FIELD fp
#include "templates/group.inc"
#undef GROUP
#undef FIELD

#define GROUP g2
#define FIELD fp2
#include "templates/group.inc"
#undef GROUP
#undef FIELD
