package testhost

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// copyDisk gives a clone the files of this host, except those that it borrows.
func (h *Host) copyDisk(ctx context.Context, target *Host) error {
	layers, err := h.imageLayers()
	if err != nil {
		return err
	}
	if err := os.MkdirAll(target.dir, 0o755); err != nil {
		return err
	}
	if h.network.HasImages {
		if err := Copy(ctx, h.imageFile(), target.imageFile()); err != nil {
			return err
		}
	}
	return copyWithout(ctx, h.diskDir(), target.diskDir(), layers)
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

// borrowedLayers returns the directories that a clone mounts from the disk of its original, by their paths below its root.
func (h *Host) borrowedLayers() (map[string]string, error) {
	if h.network.origin == nil {
		return nil, nil
	}
	originals, err := h.network.origin.Named(h.Name)
	if err != nil {
		return nil, err
	}

	layers, err := originals[0].imageLayers()
	sources := map[string]string{}
	for _, dir := range layers {
		sources[strings.TrimPrefix(dir, filepath.Join(originals[0].diskDir(), "engine")+"/")] = dir
	}
	return sources, err
}

// copyWithout is Copy, but it leaves the shared directories out.
func copyWithout(ctx context.Context, source, target string, shared []string) error {
	if slices.Contains(shared, source) {
		return nil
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
		if err := copyWithout(ctx, filepath.Join(source, entry.Name()), filepath.Join(target, entry.Name()), shared); err != nil {
			return err
		}
	}
	return nil
}
