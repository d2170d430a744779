// The symbols of glibc that Debian's libgcc, libstdc++ and OpenSSL import, implemented with musl.
#define _GNU_SOURCE
#include <link.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

char __libc_single_threaded;
unsigned __cpu_model[4];

int __cpu_indicator_init(void) { return 0; }
long __fdelt_chk(long descriptor) { return descriptor / 64; }
void *__memcpy_chk(void *to, const void *from, size_t count) { return memcpy(to, from, count); }
void *__memset_chk(void *to, int value, size_t count) { return memset(to, value, count); }
char *__strcat_chk(char *to, const char *from) { return strcat(to, from); }

int __sprintf_chk(char *to, int flag, size_t size, const char *format, ...)
{
    va_list values;
    va_start(values, format);
    int length = vsprintf(to, format, values);
    va_end(values);
    return length;
}

// Destructors of thread-local objects are not run.
int __cxa_thread_atexit_impl(void) { return 0; }

// For C++ exceptions: finds the unwind table of the library that contains an address.
struct object { unsigned long flags; void *start, *end, *link_map, *unwind_table; };

static int find(struct dl_phdr_info *library, size_t size, void *result)
{
    struct object *object = result;
    int contains = 0;
    for (const ElfW(Phdr) *segment = library->dlpi_phdr; segment < library->dlpi_phdr + library->dlpi_phnum; segment++) {
        size_t start = library->dlpi_addr + segment->p_vaddr;
        contains |= segment->p_type == PT_LOAD && (size_t)object->start - start < segment->p_memsz;
        if (segment->p_type == PT_GNU_EH_FRAME) object->unwind_table = (void *)start;
    }
    return contains;
}

int _dl_find_object(void *address, struct object *result)
{
    result->start = address;
    return dl_iterate_phdr(find, result) ? 0 : -1;
}

#define NEVER_CALLED(name) void name(void) { fputs(#name " is missing from glibc-symbols.c\n", stderr); abort(); }
NEVER_CALLED(arc4random)
NEVER_CALLED(getcontext)
NEVER_CALLED(makecontext)
NEVER_CALLED(setcontext)
NEVER_CALLED(__fprintf_chk)
NEVER_CALLED(__strftime_l)
NEVER_CALLED(__syslog_chk)
NEVER_CALLED(__vfprintf_chk)
