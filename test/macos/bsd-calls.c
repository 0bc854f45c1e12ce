// Gives system calls on Linux the behavior that they have in XNU. See simulation.ts.
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <poll.h>
#include <stdarg.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

#define DARWIN_O_EXLOCK 0x20
#define DARWIN_SOMAXCONN 128

static void set_option(int fd, int option, int value) {
  setsockopt(fd, SOL_SOCKET, option, &value, sizeof value);
}

static int get_option(int fd, int option) {
  int value = 0;
  socklen_t size = sizeof value;
  getsockopt(fd, SOL_SOCKET, option, &value, &size);
  return value;
}

// A unix socket buffers 8 KiB. Linux doubles the value.
static int shrink(int fd) {
  if (fd >= 0 && get_option(fd, SO_DOMAIN) == AF_UNIX) set_option(fd, SO_SNDBUF, 4096);
  return fd;
}

int socket(int domain, int type, int protocol) {
  return shrink(syscall(SYS_socket, domain, type, protocol));
}

int accept4(int fd, __SOCKADDR_ARG address, socklen_t *size, int flags) {
  return shrink(syscall(SYS_accept4, fd, address.__sockaddr__, size, flags));
}

int listen(int fd, int backlog) {
  return syscall(SYS_listen, fd, backlog < DARWIN_SOMAXCONN ? backlog : DARWIN_SOMAXCONN);
}

// A unix socket with a full backlog refuses connections.
int connect(int fd, __CONST_SOCKADDR_ARG address, socklen_t size) {
  int result = syscall(SYS_connect, fd, address.__sockaddr__, size);
  if (result < 0 && errno == EAGAIN) errno = ECONNREFUSED;
  return result;
}

// A socket can take one address while another listens on all of them. On Linux, the other one has
// to set SO_REUSEPORT for that.
int bind(int fd, __CONST_SOCKADDR_ARG address, socklen_t size) {
  const struct sockaddr_in *ipv4 = address.__sockaddr_in__;
  int result = syscall(SYS_bind, fd, ipv4, size);
  if (result == 0 || errno != EADDRINUSE || !get_option(fd, SO_REUSEADDR)) return result;
  if (ipv4->sin_family != AF_INET || ipv4->sin_addr.s_addr == INADDR_ANY) return result;
  set_option(fd, SO_REUSEPORT, 1);
  return syscall(SYS_bind, fd, ipv4, size);
}

// An empty write to a pipe without a reader fails.
ssize_t write(int fd, const void *bytes, size_t size) {
  struct pollfd pipe = {.fd = fd, .events = POLLOUT};
  if (size == 0 && poll(&pipe, 1, 0) == 1 && (pipe.revents & POLLERR)) {
    errno = EPIPE;
    return -1;
  }
  return syscall(SYS_write, fd, bytes, size);
}

// O_EXLOCK locks the file until it's closed, and conflicts with fcntl locks.
int open64(const char *path, int flags, ...) {
  va_list rest;
  va_start(rest, flags);
  int fd = syscall(SYS_openat, AT_FDCWD, path, flags & ~DARWIN_O_EXLOCK, va_arg(rest, int));
  va_end(rest);
  struct flock lock = {.l_type = F_WRLCK};
  if (fd < 0 || !(flags & DARWIN_O_EXLOCK) || fcntl(fd, F_OFD_SETLK, &lock) == 0) return fd;
  close(fd);
  errno = EAGAIN;
  return -1;
}
