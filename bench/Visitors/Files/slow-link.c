/*
 * slow-link MBIT ROUND-TRIP-MS
 *
 * Creates the tun devices slow0 and slow1, and carries packets between them like an access line whose queue holds one round trip.
 * Not every kernel has netem.
 */
#define _GNU_SOURCE
#include <err.h>
#include <fcntl.h>
#include <linux/if.h>
#include <linux/if_tun.h>
#include <poll.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <time.h>
#include <unistd.h>

#define CAPACITY 8192
#define SECOND 1000000000LL

struct packet { int64_t arrival; ssize_t length; char data[1500]; };
struct direction { int from, to, first, count; int64_t idle_at; struct packet packets[CAPACITY]; };

static struct direction down, up;
static int64_t megabits, round_trip;

static int64_t nanoseconds(void)
{
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return time.tv_sec * SECOND + time.tv_nsec;
}

static int create_device(int number)
{
    struct ifreq device = { .ifr_flags = IFF_TUN | IFF_NO_PI };
    snprintf(device.ifr_name, IFNAMSIZ, "slow%d", number);
    int fd = open("/dev/net/tun", O_RDWR | O_NONBLOCK);
    if (fd < 0 || ioctl(fd, TUNSETIFF, &device) < 0)
        err(1, "cannot create %s", device.ifr_name);
    return fd;
}

static void receive(struct direction *line, int64_t now)
{
    for (;;) {
        struct packet *packet = &line->packets[(line->first + line->count) % CAPACITY];
        packet->length = read(line->from, packet->data, sizeof packet->data);
        if (packet->length <= 0)
            return;
        int64_t start = line->idle_at > now ? line->idle_at : now;
        if (start > now + round_trip || line->count + 1 == CAPACITY)
            continue;
        line->idle_at = start + packet->length * 8000 / megabits;
        packet->arrival = line->idle_at + round_trip / 2;
        line->count++;
    }
}

/* Returns the time until the next packet arrives, but at most the given wait. */
static int64_t deliver(struct direction *line, int64_t now, int64_t wait)
{
    while (line->count > 0) {
        struct packet *packet = &line->packets[line->first];
        if (packet->arrival > now)
            return packet->arrival - now < wait ? packet->arrival - now : wait;
        if (write(line->to, packet->data, packet->length) < 0)
            warn("lost a packet");
        line->first = (line->first + 1) % CAPACITY;
        line->count--;
    }
    return wait;
}

int main(int argc, char **argv)
{
    if (argc != 3 || (megabits = atoi(argv[1])) <= 0)
        errx(2, "usage: slow-link MBIT ROUND-TRIP-MS");
    round_trip = atoi(argv[2]) * (SECOND / 1000);
    down.from = up.to = create_device(0);
    down.to = up.from = create_device(1);
    puts("ready");
    fflush(stdout);

    struct pollfd devices[] = { { down.from, POLLIN, 0 }, { up.from, POLLIN, 0 } };
    for (;;) {
        int64_t now = nanoseconds();
        receive(&down, now);
        receive(&up, now);
        struct timespec wait = { 0, deliver(&up, now, deliver(&down, now, SECOND - 1)) };
        ppoll(devices, 2, &wait, NULL);
    }
}
