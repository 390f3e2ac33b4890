/* Many products of a point and a scalar, each with its own result: a template, see curve.h.

   All go through their digits in step, so that each step is one batch. */

enum {
    EACH_DIGIT_BITS = 4,
    EACH_MULTIPLES = 1 << (EACH_DIGIT_BITS - 1),
    EACH_POINTS_MIN = 32, /* fewer do not pay for an inversion at each step, and go one by one */
    FIXED_DIGIT_BITS = 8,
    FIXED_MULTIPLES = 1 << (FIXED_DIGIT_BITS - 1),
};

/* A point and its image: what the halves of a scalar multiply. */
typedef G(point) base[HALVES];

static void complete(base b) {
    F(mul)(&b[1].x, &b[0].x, &CUBE_ROOT);
    b[1].y = b[0].y;
}

/* sum += digit * multiples[0][which], where multiples[i] is i + 1 times multiples[0] */
INLINE void add_multiple(batch *work, G(point) *sum, base *multiples, int which, int digit) {
    if (digit)
        add_later(work, sum, plus(sum), with_sign_of(digit, &multiples[abs(digit) - 1][which]));
}

static void multiply_in_step(G(point) *points, const u256 *scalars, size_t count) {
    batch *work = new_batch();
    struct {
        base multiples[EACH_MULTIPLES];
        half halves[HALVES];
    } *of = allocate(count, sizeof *of);

    for (int m = 0; m < EACH_MULTIPLES; m++) {
        for (size_t i = 0; i < count; i++) {
            if (m)
                add_later(work, of[i].multiples[m], plus(of[i].multiples[m - 1]), plus(points + i));
            else
                of[i].multiples[0][0] = points[i];
        }
        finish(work);
        for (size_t i = 0; i < count; i++) complete(of[i].multiples[m]);
    }
    for (size_t i = 0; i < count; i++) split(of[i].halves, &scalars[i]);

    memset(points, 0, count * sizeof *points);
    for (int place = places_of(EACH_DIGIT_BITS); place--;) {
        for (int bit = 0; bit < EACH_DIGIT_BITS; bit++) {
            for (G(point) *p = points; p < points + count; p++)
                add_later(work, p, plus(p), plus(p));
            finish(work);
        }
        for (int which = 0; which < HALVES; which++) {
            for (size_t i = 0; i < count; i++) {
                int digit = digit_of(of[i].halves[which], place, EACH_DIGIT_BITS);
                add_multiple(work, &points[i], of[i].multiples, which, digit);
            }
            finish(work);
        }
    }
    free(of);
    free(work);
}

void G(multiply_each)(G(point) *points, const u256 *scalars, size_t count) {
    size_t done = 0;
    while (count - done >= EACH_POINTS_MIN) {
        size_t now = lesser(count - done, BATCH_PAIRS_MAX);
        multiply_in_step(points + done, scalars + done, now);
        done += now;
    }
    for (; done < count; done++) {
        G(jacobian) product;
        G(multiply)(&product, &points[done], &scalars[done]);
        G(to_point)(&points[done], &product);
    }
}

/* Lists the multiples of `unit`, and then makes it the unit of the next place. */
static void list_multiples(base *multiples, G(point) *unit) {
    G(jacobian) sums[FIXED_MULTIPLES + 1];
    G(point) points[FIXED_MULTIPLES + 1];
    G(from_point)(&sums[0], unit);
    for (int m = 1; m < FIXED_MULTIPLES; m++) G(add_point)(&sums[m], &sums[m - 1], unit);
    G(double)(&sums[FIXED_MULTIPLES], &sums[FIXED_MULTIPLES - 1]);
    G(to_points)(points, sums, FIXED_MULTIPLES + 1);
    for (int m = 0; m < FIXED_MULTIPLES; m++) {
        multiples[m][0] = points[m];
        complete(multiples[m]);
    }
    *unit = points[FIXED_MULTIPLES];
}

/* products[i] = scalars[i] * p. Only p is ever doubled. */
static void multiply_fixed(G(point) *products, const G(point) *p, const u256 *scalars,
                           size_t count) {
    batch *work = new_batch();
    half(*halves)[HALVES] = allocate(count, sizeof *halves);
    base multiples[FIXED_MULTIPLES];
    G(point) unit = *p;

    for (size_t i = 0; i < count; i++) split(halves[i], &scalars[i]);
    memset(products, 0, count * sizeof *products);
    for (int place = 0; place < places_of(FIXED_DIGIT_BITS); place++) {
        list_multiples(multiples, &unit);
        for (int which = 0; which < HALVES; which++) {
            for (size_t i = 0; i < count; i++) {
                int digit = digit_of(halves[i][which], place, FIXED_DIGIT_BITS);
                add_multiple(work, &products[i], multiples, which, digit);
            }
            finish(work);
        }
    }
    free(halves);
    free(work);
}
