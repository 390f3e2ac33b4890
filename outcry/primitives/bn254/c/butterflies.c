/* The sums and differences of which a Fourier transform over points consists. */
#include "curve.h"

#define GROUP g1
#include "templates/butterflies.inc"
#undef GROUP

#define GROUP g2
#include "templates/butterflies.inc"
