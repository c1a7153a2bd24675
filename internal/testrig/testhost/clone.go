package testhost

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// copyDisk gives another host the files of this one.
func (h *Host) copyDisk(ctx context.Context, target *Host) error {
	layers, err := h.imageLayers()
	if err != nil {
		return err
	}
	if err := os.MkdirAll(target.dir, 0o755); err != nil {
		return err
	}
	return copyLinking(ctx, h.diskDir(), target.diskDir(), layers)
}

// imageLayers returns the directories of Docker's images. They are most of a disk, and no container changes them.
func (h *Host) imageLayers() (dirs []string, err error) {
	docker := filepath.Join(h.diskDir(), "engine/var/lib/docker")
	records, err := filepath.Glob(filepath.Join(docker, "image/overlay2/layerdb/sha256/*/cache-id"))
	if err != nil {
		return nil, err
	}

	for _, record := range records {
		id, err := os.ReadFile(record)
		if err != nil {
			return nil, err
		}
		dirs = append(dirs, filepath.Join(docker, "overlay2", string(id), "diff"))
	}
	return dirs, nil
}

// copyLinking is Copy, but it makes hard links to the files in the shared directories.
func copyLinking(ctx context.Context, source, target string, shared []string) error {
	if slices.Contains(shared, source) {
		return runQuietly(exec.CommandContext(ctx, "cp", "--archive", "--link", "--no-target-directory", source, target))
	}
	if !slices.ContainsFunc(shared, func(dir string) bool { return strings.HasPrefix(dir, source+"/") }) {
		return Copy(ctx, source, target)
	}

	entries, err := os.ReadDir(source)
	if err != nil {
		return err
	}
	if err := os.Mkdir(target, 0o755); err != nil {
		return err
	}

	for _, entry := range entries {
		if err := copyLinking(ctx, filepath.Join(source, entry.Name()), filepath.Join(target, entry.Name()), shared); err != nil {
			return err
		}
	}
	return nil
}
