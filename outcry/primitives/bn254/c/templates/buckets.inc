/* The sum of many products of a point and a scalar (Pippenger): a template, see curve.h.

   For each place of the scalars, the points are sorted into buckets by their digit there. Then
   each bucket is added up, and counts as many times as its digit says. So a point costs one sum
   for each place, and nothing else. */

enum {
    DIGIT_BITS_MAX = 16, /* eight places; seven would need eight times the buckets */
    HEAP_TERMS = 8192,   /* about so many are added up together: their sums stay in the cache */
    TERMS_AHEAD = 48,    /* so many are on their way from memory */
};

/* Terms that are to be added up. */
typedef struct {
    term *terms;
    size_t count;
} heap;

typedef struct {
    int digit_bits;
    size_t count;
    const G(point) *points;
    half *factors;      /* one for each point */
    int32_t *digits;    /* of the factors, at the present place */
    term *terms;        /* room for the heaps' terms */
    heap *heaps;        /* one for each bucket */
    G(point) *buckets;  /* buckets[i] is for the digit i + 1 */
    G(point) *margins;  /* sums of rows and columns of buckets */
    G(point) *partials; /* room for sums on the way */
    batch *work;
} sorter;

/* Halves these heaps, by adding their terms in pairs, until none has more than one. */
static void collapse(sorter *s, heap *heaps, size_t count) {
    G(point) *partial = s->partials, *before;
    do {
        before = partial;
        for (heap *h = heaps; h < heaps + count; h++) {
            size_t pairs = h->count / 2;
            for (size_t i = 0; i < pairs; i++, partial++) {
                const term *pair = h->terms + 2 * i;
                __builtin_prefetch(point_of(pair[TERMS_AHEAD]));
                __builtin_prefetch(point_of(pair[TERMS_AHEAD + 1]));
                add_later(s->work, partial, pair[0], pair[1]);
                h->terms[i] = plus(partial);
            }
            if (h->count % 2) h->terms[pairs] = h->terms[h->count - 1];
            h->count -= pairs;
        }
        finish(s->work);
    } while (partial > before);
}

/* sums[i] = all of s->heaps[i] */
static void add_up(sorter *s, G(point) *sums, size_t count) {
    for (size_t first = 0, end = 0; first < count;) {
        for (size_t terms = 0; end < count && terms < HEAP_TERMS;) terms += s->heaps[end++].count;
        collapse(s, s->heaps + first, end - first);
        for (; first < end; first++) {
            if (s->heaps[first].count)
                evaluate(&sums[first], s->heaps[first].terms[0]);
            else
                memset(&sums[first], 0, sizeof *sums);
        }
    }
}

INLINE void put(heap *h, term t) { h->terms[h->count++] = t; }

static void fill_buckets(sorter *s, int place) {
    size_t buckets = (size_t)1 << (s->digit_bits - 1);
    memset(s->heaps, 0, buckets * sizeof *s->heaps);
    for (size_t i = 0; i < s->count; i++) {
        int digit = s->digits[i] = digit_of(s->factors[i], place, s->digit_bits);
        if (digit) s->heaps[abs(digit) - 1].count++;
    }
    term *room = s->terms;
    for (heap *h = s->heaps; h < s->heaps + buckets; h++) {
        h->terms = room;
        room += h->count;
        h->count = 0;
    }
    for (size_t i = 0; i < s->count; i++) {
        int digit = s->digits[i];
        if (digit) put(&s->heaps[abs(digit) - 1], with_sign_of(digit, &s->points[i]));
    }
    add_up(s, s->buckets, buckets);
}

/* total += points[0] + 2 * points[1] + 3 * points[2] + ... */
static void add_weighted(G(jacobian) *total, const G(point) *points, size_t count) {
    G(jacobian) tail = {0};
    while (count--) {
        G(add_point)(&tail, &tail, &points[count]);
        G(add)(total, total, &tail);
    }
}

/* The sum of all buckets, each times its digit. With the buckets in a square, a digit is
   row * columns + column + 1: so only the sums of rows and columns need to be weighted. */
static void weigh_buckets(sorter *s, G(jacobian) *total) {
    int column_bits = s->digit_bits / 2;
    size_t columns = (size_t)1 << column_bits;
    size_t rows = (size_t)1 << (s->digit_bits - 1 - column_bits), buckets = rows * columns;
    heap *by_row = s->heaps, *by_column = s->heaps + rows;
    for (size_t i = 0; i < rows; i++) by_row[i] = (heap){s->terms + i * columns, 0};
    for (size_t i = 0; i < columns; i++) by_column[i] = (heap){s->terms + buckets + i * rows, 0};
    for (size_t i = 0; i < buckets; i++) {
        if (G(is_infinity)(&s->buckets[i])) continue;
        put(&by_row[i >> column_bits], plus(&s->buckets[i]));
        put(&by_column[i & (columns - 1)], plus(&s->buckets[i]));
    }
    add_up(s, s->margins, rows + columns);

    *total = (G(jacobian)){0};
    add_weighted(total, s->margins + 1, rows - 1);
    for (int i = 0; i < column_bits; i++) G(double)(total, total);
    add_weighted(total, s->margins + rows, columns);
}

/* At each place every point costs a sum, and every bucket about one and a half. */
static int cheapest_digit_bits(size_t points) {
    int best = 0;
    size_t least = SIZE_MAX;
    for (int bits = EACH_DIGIT_BITS; bits <= DIGIT_BITS_MAX; bits++) {
        size_t cost = places_of(bits) * (points + ((size_t)3 << (bits - 2)));
        if (cost < least) least = cost, best = bits;
    }
    return best;
}

static sorter new_sorter(const base *bases, const u256 *scalars, size_t count) {
    sorter s = {.count = HALVES * count, .points = (const G(point) *)bases, .work = new_batch()};
    size_t finite = 0;
    s.factors = allocate(s.count, sizeof *s.factors);
    for (size_t i = 0; i < count; i++) {
        bool counts = !G(is_infinity)(bases[i]);
        split(s.factors + HALVES * i, counts ? &scalars[i] : &(u256){{0}});
        finite += counts;
    }
    s.digit_bits = cheapest_digit_bits(HALVES * finite);

    size_t buckets = (size_t)1 << (s.digit_bits - 1), terms = s.count + 2 * buckets;
    s.digits = allocate(s.count, sizeof *s.digits);
    s.terms = allocate(terms + TERMS_AHEAD, sizeof *s.terms);
    memset(s.terms, 0, (terms + TERMS_AHEAD) * sizeof *s.terms);
    s.heaps = allocate(buckets, sizeof *s.heaps);
    s.buckets = allocate(buckets, sizeof *s.buckets);
    s.margins = allocate(buckets, sizeof *s.margins);
    s.partials = allocate(terms, sizeof *s.partials);
    return s;
}

static void free_sorter(sorter *s) {
    void *all[] = {s->factors, s->digits,  s->terms,    s->heaps,
                   s->buckets, s->margins, s->partials, s->work};
    for (size_t i = 0; i < sizeof all / sizeof *all; i++) free(all[i]);
}

/* What every `shares`-th place, from place `share` on, adds to the sum of scalars[i] * bases[i]. */
static void sum_share(G(jacobian) *total, const base *bases, const u256 *scalars, size_t count,
                      size_t share, size_t shares) {
    sorter s = new_sorter(bases, scalars, count);
    *total = (G(jacobian)){0};
    for (int place = places_of(s.digit_bits); place--;) {
        for (int i = 0; i < s.digit_bits; i++) G(double)(total, total);
        if (place % shares != share) continue;
        G(jacobian) at_place;
        fill_buckets(&s, place);
        weigh_buckets(&s, &at_place);
        G(add)(total, total, &at_place);
    }
    free_sorter(&s);
}
