/* The sums and differences of which a Fourier transform over points consists. */
#include "curve.h"

#define GROUP g1
#include "butterflies.inc"
#undef GROUP

#define GROUP g2
#include "butterflies.inc"
